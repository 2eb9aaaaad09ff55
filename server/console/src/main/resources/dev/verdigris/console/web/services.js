// The services view, and the lists of instances and checks.

import { h } from "preact";
import { useState } from "preact/hooks";
import { answerCell, severityOf } from "./answers.js";
import { RANKS, failingFirst, keyOf, useCatalog } from "./catalog.js";
import { a, button, code, div, icon, li, nav, pre, span, strong, ul } from "./dom.js";
import { Explanations } from "./explanations.js";
import { capitalize, count, dateTime, matches, parsePairs, plural } from "./format.js";
import { changesCard, useHistory } from "./history.js";
import { href } from "./hooks.js";
import { hostLink } from "./node-names.js";
import { Timeline } from "./timeline.js";
import {
  badge,
  card,
  chip,
  empty,
  list,
  liveBadge,
  pageHeader,
  pending,
  searchField,
  segmented,
  stat,
} from "./widgets.js";

/** @typedef {import("./answers.js").Health} Health */
/** @typedef {"instances" | "checks" | "why"} Tab */
/** @typedef {import("./catalog.js").Check} Check */
/** @typedef {import("./catalog.js").Instance} Instance */

const SERVICES_SHOWN_MAX = 200;

/** @type {[Tab, string][]} */
const LISTS = [
  ["instances", "Instances"],
  ["checks", "Checks"],
];

const TONES = /** @type {const} */ ({ critical: "critical", warning: "warning", passing: "good" });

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
  {
    name: "Answer",
    help: "Whether lookups at this node return the instance",
    sortKey: (each) => RANKS[each.status],
    cell: (each) => answerCell(each.answer),
  },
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
  {
    name: "Reason and checks",
    kind: "wide",
    cell: ({ answer, checks, query }) => [div("", capitalize(answer.reason)), h(InstanceChecks, { checks, query })],
  },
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
    service ? "stack one-service" : "stack",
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
        isShown: (each) => hasStatus({ status: severityOf(each) }) && matches(filter, each.node, each.id),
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
