// The services view: two live queries on the catalog and the instances of SQL services, joined here.

import { h } from "preact";
import { useMemo, useState } from "preact/hooks";
import { a, button, code, div, icon, li, nav, pre, span, strong, ul } from "./dom.js";
import { Explanations } from "./explanations.js";
import { capitalize, count, dateTime, display, literal, matches, parsePairs, plural } from "./format.js";
import { changesCard, useHistory } from "./history.js";
import { href } from "./hooks.js";
import { hostLink } from "./node-names.js";
import { existingRows, useQuery } from "./rows.js";
import { useSqlInstances } from "./sql-instances.js";
import { Timeline } from "./timeline.js";
import {
  badge,
  card,
  chip,
  compareText,
  empty,
  list,
  liveBadge,
  pageHeader,
  pending,
  searchField,
  segmented,
  stat,
} from "./widgets.js";

/** @typedef {"passing" | "warning" | "critical"} Health */
/** @typedef {"instances" | "checks" | "why"} Tab */
/** @typedef {{ node: string, id: string, name: string, instance: string, type: string, status: Health, output: string, changedAt: number }} Check */
/** @typedef {{ service: string, node: string, id: string, address: string, tags: string[], meta: string, datacenter: string, query?: string, status: Health, checks: Check[] }} Instance */

const ROWS_MAX = 200_000;
const SERVICES_SHOWN_MAX = 200;

/** The last column is whether the instance is unreachable, which alone makes it critical without a critical check. */
const INSTANCES = {
  sql: `SELECT service, node, id, address, port, tags, datacenter, status, meta,
  status = 'critical' AND NOT EXISTS (
    SELECT 1 FROM discovery_checks c
    WHERE c.node = i.node AND c.service_id IN (i.id, '') AND c.status NOT IN ('passing', 'warning')
  ) AS is_unreachable
FROM discovery_instances i`,
  isLive: true,
  rowsMax: ROWS_MAX,
};
const CHECKS = {
  sql: "SELECT node, id, name, service_id, type, status, iif(type = 'maintenance', notes, output), changed_at FROM discovery_checks",
  isLive: true,
  rowsMax: ROWS_MAX,
};

/** @type {[Tab, string][]} */
const LISTS = [
  ["instances", "Instances"],
  ["checks", "Checks"],
];

const TONES = /** @type {const} */ ({ critical: "critical", warning: "warning", passing: "good" });
const RANKS = { critical: 0, warning: 1, passing: 2 };

/** @param {{ status: Health }} item */
const statusBadge = ({ status }) => badge(TONES[status], capitalize(status));

/** @param {Instance} instance */
const labelsOf = ({ tags, meta }) => [...tags, ...parsePairs(meta).map((pair) => pair.join("="))];

/**
 * Long output scrolls, so the keyboard must be able to reach it.
 * @param {string} text
 */
function outputBlock(text) {
  const isLong = text.length > 120 || text.split("\n").length > 4;
  return pre(isLong ? { class: "output long", tabIndex: 0 } : "output", text);
}

/** @type {import("./widgets.js").Column<Instance>[]} */
export const INSTANCE_COLUMNS = [
  { name: "Status", sortKey: (each) => RANKS[each.status], cell: statusBadge },
  {
    name: "Instance",
    sortKey: (each) => each.id,
    cell: (each) => [strong("", each.id), div("small", a({ href: href("services", each.service) }, each.service))],
  },
  {
    name: "Node",
    sortKey: (each) => each.node,
    cell: (each) => [hostLink(each.node), div("small muted", each.datacenter)],
  },
  { name: "Address", sortKey: (each) => each.address, cell: (each) => span("mono", each.address) },
  { name: "Tags and metadata", cell: (each) => div("inline wrap", labelsOf(each).map(chip)) },
  { name: "Checks", kind: "wide", cell: ({ checks, query }) => h(InstanceChecks, { checks, query }) },
];

/** @type {import("./widgets.js").Column<Check>[]} */
const CHECK_COLUMNS = [
  { name: "Status", sortKey: (each) => RANKS[each.status], cell: statusBadge },
  {
    name: "Check",
    sortKey: (each) => each.name,
    cell: (each) => [strong("", each.name), div("small muted", each.type)],
  },
  {
    name: "Instance",
    sortKey: (each) => each.instance,
    cell: (each) => each.instance || span("muted", "Whole node"),
  },
  { name: "Node", sortKey: (each) => each.node, cell: (each) => hostLink(each.node) },
  {
    name: "Since",
    sortKey: (each) => each.changedAt,
    cell: (each) => span("muted", each.changedAt > 0 ? dateTime(each.changedAt) : "–"),
  },
  { name: "Output", kind: "wide", cell: (each) => outputBlock(each.output) },
];

/**
 * Follows the catalog, or the part of it that is on one node or is failing.
 * @param {{ node?: string, onlyFailing?: boolean }} part
 */
export function useCatalog({ node, onlyFailing }) {
  const where = node ? ` WHERE node = ${literal(node)}` : onlyFailing ? " WHERE status <> 'passing'" : "";
  const instanceRows = useQuery(useMemo(() => ({ ...INSTANCES, sql: INSTANCES.sql + where }), [where]));
  const checkRows = useQuery(useMemo(() => ({ ...CHECKS, sql: CHECKS.sql + where }), [where]));
  const sql = useSqlInstances({ node, onlyFailing });
  return {
    ...useMemo(
      () => join(instanceRows.result, checkRows.result, sql.instances),
      [instanceRows.result, checkRows.result, sql.instances],
    ),
    warning: sql.warning,
    error: instanceRows.error ?? checkRows.error,
    isLoaded: !!instanceRows.result && !!checkRows.result && sql.isLoaded,
  };
}

/** @param {{ service: string }} props the selected service, or an empty string for all */
export function ServicesView({ service }) {
  const { instances, checks, warning, error, isLoaded } = useCatalog({});
  const header = pageHeader(
    "Services",
    "Instances and their health checks, failing ones first",
    isLoaded && liveBadge(!!error),
  );
  if (!isLoaded) {
    const state = error?.message.includes("no such table")
      ? empty(
          "services",
          "Service discovery is not enabled",
          "Add a ",
          code("", "[discovery]"),
          " section to this node's configuration, and restart it.",
        )
      : pending(error);
    return div("stack", header, div("card", state));
  }
  if (instances.length + checks.length === 0 && !service) {
    const command = code("command", "verdigris service register --name web --port 9000");
    return div(
      "stack",
      header,
      warning,
      div(
        "card",
        empty("services", "No services are registered", "Register one on any node, and it appears here:", command),
      ),
    );
  }
  const services = Map.groupBy(instances, (instance) => instance.service);
  /** @param {Health} status */
  const total = (status) => instances.filter((instance) => instance.status === status).length;
  /** @param {Health} status */
  const tile = (status) =>
    stat(
      capitalize(status),
      count(total(status)),
      `of ${plural(instances.length, "instance")}`,
      total(status) > 0 ? TONES[status] : "neutral",
    );
  const selected = service ? (services.get(service) ?? []) : instances;
  return div(
    "stack",
    header,
    warning,
    div(
      "stats",
      stat(
        "Services",
        count(services.size),
        `on ${plural(new Set(instances.map((instance) => instance.node)).size, "node")}`,
      ),
      tile("critical"),
      tile("warning"),
      tile("passing"),
    ),
    div(
      "split",
      h(ServiceList, { services, selected: service }),
      service
        ? h(Service, { key: service, service, instances: selected })
        : h(Catalog, { title: "All services", instances, checks }),
    ),
  );
}

/** @param {{ service: string, instances: Instance[] }} props `service` must not change */
function Service({ service, instances }) {
  const history = useHistory({ service });
  const checks = [...new Set(instances.flatMap((instance) => instance.checks))].sort(failingFirst);
  return div(
    "stack",
    history.data && h(Timeline, { page: history.data, instances }),
    h(Catalog, { title: service, service, instances, checks }),
    changesCard(history),
  );
}

/** @param {{ services: Map<string, Instance[]>, selected: string }} props ordered by their worst instance */
function ServiceList({ services, selected }) {
  const [filter, setFilter] = useState("");
  const found = [...services].filter(([name]) => matches(filter, name));
  return nav(
    { class: "card sidebar", "aria-label": "Services" },
    searchField("Find a service", filter, setFilter),
    a(
      { href: href("services"), "aria-current": selected ? undefined : "page" },
      icon("services"),
      span("name", "All services"),
    ),
    found.slice(0, SERVICES_SHOWN_MAX).map(([name, instances]) => {
      const passing = instances.filter((instance) => instance.status === "passing").length;
      return a(
        {
          key: name,
          href: href("services", name),
          title: `${name}: ${passing} of ${instances.length} passing`,
          "aria-current": name === selected ? "page" : undefined,
        },
        span(`marker ${TONES[instances[0]?.status ?? "passing"]}`),
        span("name", name),
        span("muted small", `${count(passing)}/${count(instances.length)}`),
      );
    }),
    found.length > SERVICES_SHOWN_MAX &&
      span("muted small", `${count(found.length - SERVICES_SHOWN_MAX)} more; search to find them`),
  );
}

/** @param {{ title: string, service?: string, instances: Instance[], checks: Check[] }} props */
export function Catalog({ title, service = "", instances, checks }) {
  const [tab, setTab] = useState(/** @type {Tab} */ ("instances"));
  const [status, setStatus] = useState(/** @type {"" | "failing" | "passing"} */ (""));
  const [filter, setFilter] = useState("");
  /** @param {{ status: Health }} item */
  const hasStatus = (item) => !status || (item.status === "passing") === (status === "passing");
  /**
   * @template {{ node: string, id: string, status: Health }} T
   * @param {import("./widgets.js").Column<T>[]} columns
   * @param {T[]} items
   * @param {(item: T) => string[]} texts
   */
  const table = (columns, items, texts) => {
    const shown = items.filter((item) => hasStatus(item) && matches(filter, item.node, item.id, ...texts(item)));
    return shown.length > 0
      ? div(
          { key: tab },
          list(columns, shown, (item) => keyOf(item.node, item.id), title + status + filter),
        )
      : empty("search", `No matching ${tab}`, "Change the filters to see others.");
  };
  return card(
    title,
    [
      segmented("List", service ? [...LISTS, ["why", "Why"]] : LISTS, tab, setTab),
      segmented(
        "Status",
        [
          ["", "All"],
          ["failing", "Failing"],
          ["passing", "Passing"],
        ],
        status,
        setStatus,
      ),
      searchField("Filter by name, node or tag", filter, setFilter),
    ],
    tab === "instances" &&
      table(INSTANCE_COLUMNS, instances, (each) => [each.service, each.address, each.datacenter, ...labelsOf(each)]),
    tab === "checks" && table(CHECK_COLUMNS, checks, (each) => [each.name, each.instance, each.output]),
    tab === "why" &&
      h(Explanations, {
        key: service,
        service,
        isShown: (each) => hasStatus(each) && matches(filter, each.node, each.id),
      }),
  );
}

/**
 * Shows the failing checks, and the others on request.
 * @param {{ checks: Check[], query?: string }} props `query` is that which defines the instance
 */
function InstanceChecks({ checks, query }) {
  const [isExpanded, setExpanded] = useState(false);
  const failing = checks.filter((check) => check.status !== "passing");
  const passing = checks.length - failing.length;
  if (checks.length === 0) return span("muted", query ? `Row of the query ${query}` : "No checks");
  return div(
    "",
    ul(
      "checks",
      (isExpanded ? checks : failing).map((check) =>
        li(
          "",
          div("inline", span(`marker ${TONES[check.status]}`), check.name),
          check.output && outputBlock(check.output),
        ),
      ),
    ),
    passing > 0 &&
      button(
        { class: "link", "aria-expanded": isExpanded, onClick: () => setExpanded(!isExpanded) },
        icon("expand"),
        `${count(passing)} passing`,
      ),
  );
}

/**
 * @param {import("./rows.js").Result | undefined} instanceRows
 * @param {import("./rows.js").Result | undefined} checkRows
 * @param {import("./sql-instances.js").SqlInstance[]} sqlInstances
 */
function join(instanceRows, checkRows, sqlInstances) {
  const rows = existingRows(instanceRows).map((row) => row.values.map(display));
  /** @type {Check[]} */
  const checks = existingRows(checkRows).map((row) => {
    const [node = "", id = "", name, instance = "", type = "", status, output = "", changedAt] =
      row.values.map(display);
    return {
      node,
      id,
      name: name || id,
      instance,
      type,
      status: toHealth(status),
      output,
      changedAt: Number(changedAt),
    };
  });
  for (const [, node = "", instance = ""] of rows.filter((row) => row.at(-1) === "1")) {
    const output = "The node is down, or no peer reaches the instance. Its checks show their last results.";
    checks.push({
      node,
      id: `_reachability:${instance}`,
      name: "Reachability",
      instance,
      type: "gossip",
      status: "critical",
      output,
      changedAt: 0,
    });
  }
  for (const each of sqlInstances) checks.push(...derivedChecks(each));
  checks.sort(failingFirst);
  const byOwner = Map.groupBy(checks, (check) => keyOf(check.node, check.instance));
  /** @type {(node: string, id: string) => Check[]} */
  const checksOf = (node, id) =>
    [...(byOwner.get(keyOf(node, "")) ?? []), ...(byOwner.get(keyOf(node, id)) ?? [])].sort(failingFirst);
  /** @type {Instance[]} */
  const instances = rows.map(
    ([service = "", node = "", id = "", host = "", port, tags = "", datacenter = "", status, meta = ""]) => ({
      service,
      node,
      id,
      address: hostAndPort(host, Number(port)),
      tags: parseTags(tags),
      meta,
      datacenter,
      status: toHealth(status),
      checks: checksOf(node, id),
    }),
  );
  const registered = new Set(sqlInstances.length > 0 ? instances.map((each) => keyOf(each.node, each.id)) : []);
  // The poll may be older than the registration that has replaced a row.
  for (const each of sqlInstances.filter(({ node, id }) => !registered.has(keyOf(node, id)))) {
    instances.push({
      ...each,
      address: hostAndPort(each.address, each.port),
      meta: JSON.stringify(each.meta),
      status: toHealth(each.status),
      checks: checksOf(each.node, each.id),
    });
  }
  instances.sort(
    (a, b) => RANKS[a.status] - RANKS[b.status] || compareText(a.service, b.service) || failingFirst(a, b),
  );
  return { instances, checks };
}

/**
 * Returns the failing checks that the node derives for an instance, and that no table has.
 * @param {import("./sql-instances.js").SqlInstance} instance
 * @returns {Check[]}
 */
function derivedChecks({ node, id, checks }) {
  const names = new Map([
    ["serfHealth", "Reachability"],
    [`_reachability:${id}`, "Reachability"],
    [`_row_status:${id}`, "Row status"],
  ]);
  return checks
    .filter((check) => check.status !== "passing" && names.has(check.id))
    .map((check) => ({
      node,
      id: `${check.id} ${id}`,
      name: names.get(check.id) ?? "",
      instance: id,
      type: check.type || "gossip",
      status: toHealth(check.status),
      output: check.output,
      changedAt: 0,
    }));
}

/** @type {(host: string, port: number) => string} */
const hostAndPort = (host, port) => (port === 0 ? host : `${host.includes(":") ? `[${host}]` : host}:${port}`);

/** @type {(a: Check | Instance, b: Check | Instance) => number} */
const failingFirst = (a, b) =>
  RANKS[a.status] - RANKS[b.status] || compareText(a.id, b.id) || compareText(a.node, b.node);

/** @type {(node: string, id: string) => string} */
export const keyOf = (node, id) => JSON.stringify([node, id]);

/** @type {(status: string | undefined) => Health} */
const toHealth = (status) => (status === "passing" || status === "warning" ? status : "critical");

/**
 * Users can write the catalog with SQL, so the text may be anything.
 * @param {string} json
 * @returns {string[]}
 */
function parseTags(json) {
  try {
    return [JSON.parse(json)].flat().filter((tag) => typeof tag === "string");
  } catch {
    return [];
  }
}
