// The instances that the node derives from `discovery.sql_services`. No table has them, so they are polled.

import { useMemo } from "preact/hooks";
import { span } from "./dom.js";
import { capitalize, count } from "./format.js";
import { usePolled } from "./hooks.js";
import { notice } from "./widgets.js";

/** @typedef {{ id: string, type: string, status: string, output: string }} SqlCheck */
/** @typedef {{ service: string, id: string, node: string, datacenter: string, address: string, port: number, tags: string[], meta: Record<string, string>, query: string, status: string, checks: SqlCheck[] }} SqlInstance */
/** @typedef {{ instances: SqlInstance[], total: number, error: string }} Listing */

const POLL_PAUSE_MS = 2000;

/** @type {SqlInstance[]} */
const NONE = [];

/** @param {{ node?: string, onlyFailing?: boolean }} part */
export function useSqlInstances({ node, onlyFailing }) {
  const filter = node ? `?node=${encodeURIComponent(node)}` : onlyFailing ? "?failing" : "";
  /** @type {import("./hooks.js").Polled<Listing>} */
  const { data, error } = usePolled(`../../v1/discovery/sql-instances${filter}`, POLL_PAUSE_MS);
  return {
    instances: data?.instances.length ? data.instances : NONE,
    isLoaded: !!data || !!error,
    warning: useMemo(() => data && warningOf(data), [data]),
  };
}

/** @param {Listing} listing */
function warningOf({ instances, total, error }) {
  if (error) return notice("warning", span("", `Instances from queries may be missing. ${capitalize(error)}.`));
  return (
    total > instances.length &&
    notice(
      "warning",
      span("", `Only ${count(instances.length)} of the ${count(total)} instances from queries are shown.`),
    )
  );
}
