// The catalog: two live queries, the instances of SQL services and this node's answers, joined here.

import { useMemo } from "preact/hooks";
import { ordinaryAnswer, severityOf, useExceptions } from "./answers.js";
import { display, literal } from "./format.js";
import { existingRows, useQuery } from "./rows.js";
import { useSqlInstances } from "./sql-instances.js";
import { compareText } from "./widgets.js";

/** @typedef {import("./answers.js").Health} Health */
/** @typedef {import("./answers.js").Answer} Answer */
/** @typedef {{ node: string, id: string, name: string, instance: string, type: string, status: Health, output: string, changedAt: number }} Check */
/** @typedef {{ service: string, node: string, id: string, address: string, tags: string[], meta: string, datacenter: string, query?: string, status: Health, answer: Answer, checks: Check[] }} Instance */

const ROWS_MAX = 200_000;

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

export const RANKS = { critical: 0, warning: 1, passing: 2 };

/**
 * Follows the catalog, or the part of it that is on one node or is failing.
 * @param {{ node?: string, onlyFailing?: boolean }} part
 */
export function useCatalog({ node, onlyFailing }) {
  const exceptions = useExceptions();
  // On an isolated node, the stored status of an instance that needs attention can be `passing`.
  const skipsPassing = onlyFailing && !exceptions.answers.some((each) => each.evidence === "last_known");
  const where = node ? ` WHERE node = ${literal(node)}` : skipsPassing ? " WHERE status <> 'passing'" : "";
  const instanceRows = useQuery(useMemo(() => ({ ...INSTANCES, sql: INSTANCES.sql + where }), [where]));
  const checkRows = useQuery(useMemo(() => ({ ...CHECKS, sql: CHECKS.sql + where }), [where]));
  const sql = useSqlInstances({ node, onlyFailing: skipsPassing });
  const { instances, checks } = useMemo(
    () => join(instanceRows.result, checkRows.result, sql.instances, exceptions.answers),
    [instanceRows.result, checkRows.result, sql.instances, exceptions.answers],
  );
  return {
    instances: onlyFailing ? instances.filter((each) => each.status !== "passing") : instances,
    checks,
    warning: [sql.warning, exceptions.warning],
    error: instanceRows.error ?? checkRows.error,
    isLoaded: !!instanceRows.result && !!checkRows.result && sql.isLoaded && exceptions.isLoaded,
  };
}

/**
 * @param {import("./rows.js").Result | undefined} instanceRows
 * @param {import("./rows.js").Result | undefined} checkRows
 * @param {import("./sql-instances.js").SqlInstance[]} sqlInstances
 * @param {(Answer & { node: string, id: string })[]} exceptions
 */
function join(instanceRows, checkRows, sqlInstances, exceptions) {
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
  const answers = new Map(exceptions.map((each) => [keyOf(each.node, each.id), each]));
  /** @type {(node: string, id: string, status?: string) => { answer: Answer, status: Health }} */
  const judge = (node, id, status) => {
    const answer = answers.get(keyOf(node, id)) ?? ordinaryAnswer(toHealth(status));
    return { answer, status: severityOf(answer) };
  };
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
      ...judge(node, id, status),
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
      ...judge(each.node, each.id, each.status),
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
export const failingFirst = (a, b) =>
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
