// This node's service history, as a list of changes.

import { h } from "preact";
import { useState } from "preact/hooks";
import { a, button, div, icon, li, p, pre, span, ul } from "./dom.js";
import { capitalize, count, dateTime, duration, plural } from "./format.js";
import { href, usePolled } from "./hooks.js";
import { badge, card, empty, pending, usePage } from "./widgets.js";

/** @typedef {"returned" | "left_out" | "absent" | "unknown"} State */
/** @typedef {{ change: "gap", time: number, since: number, reason: string }} Gap */
/**
 * @typedef {object} Change
 * @property {"entered" | "left" | "in" | "out" | "removed" | "flapped"} change
 * @property {number} time
 * @property {number} since
 * @property {string} reason
 * @property {string} detail
 * @property {string} service
 * @property {string} id
 * @property {string} node
 * @property {string} datacenter
 * @property {State} before
 * @property {State} after
 * @property {string} evidence
 * @property {number} count
 * @property {number} event
 */
/** @typedef {{ begins: number, now: number, next: number, entries: (Change | Gap)[] }} Page the newest entry is first */

const POLL_PAUSE_MS = 3000;

/** An event with more instances is one item. */
const SEPARATE_MAX = 4;

const TONES = /** @type {const} */ ({
  entered: "good",
  in: "good",
  left: "critical",
  out: "critical",
  flapped: "warning",
  removed: "neutral",
  gap: "neutral",
});

/**
 * Polls the newest page.
 * @param {{ service?: string, node?: string }} filter must not change
 * @returns {import("./hooks.js").Polled<Page>}
 */
export function useHistory(filter) {
  return usePolled(`../../v1/discovery/history?${new URLSearchParams(filter)}`, POLL_PAUSE_MS);
}

/** @param {import("./hooks.js").Polled<Page>} history */
export function changesCard({ data, error }) {
  if (!data)
    return card(
      "Recent changes",
      null,
      error?.status === 404 ? empty("activity", "This node keeps no history") : pending(error),
    );
  const scope = data.next
    ? `The last ${count(data.entries.length)}; verdigris service history lists older ones`
    : "To this node's answers";
  return card(
    "Recent changes",
    error ? badge("warning", "Not current") : span("muted small", scope),
    data.entries.length > 0
      ? h(Changes, { entries: data.entries })
      : empty("check", "No changes", data.begins > 0 && `The history begins at ${dateTime(data.begins)}.`),
  );
}

/** @param {{ entries: Page["entries"] }} props */
function Changes({ entries }) {
  const events = Map.groupBy(
    entries.filter((each) => each.change !== "gap"),
    (each) => each.event,
  );
  /** @param {Change} change */
  const peersOf = (change) => events.get(change.event) ?? [];
  const [shown, pager] = usePage(
    entries.filter(
      (each) => each.change === "gap" || peersOf(each).length <= SEPARATE_MAX || peersOf(each).at(-1) === each,
    ),
  );
  /** @param {Change | Gap} entry */
  const item = (entry) => {
    const label = badge(TONES[entry.change], capitalize(entry.change));
    const time = span("muted", dateTime(entry.change === "gap" ? entry.since : entry.time));
    if (entry.change === "gap")
      return li("", label, p("", `For ${duration(entry.time - entry.since)}, ${entry.reason}`), time);
    const changes = peersOf(entry);
    return changes.length > SEPARATE_MAX
      ? li({ key: entry.event }, label, h(MassEvent, { changes }), time)
      : li("", label, describe(entry), time);
  };
  return div("", ul("problems changes", shown.map(item)), pager);
}

/** @param {{ changes: Change[] }} props */
function MassEvent({ changes }) {
  const [isExpanded, setExpanded] = useState(false);
  /** @param {"service" | "node"} field */
  const names = (field) => {
    const distinct = [...new Set(changes.map((each) => each[field]))].sort();
    return distinct.length > SEPARATE_MAX ? plural(distinct.length, field) : distinct.join(", ");
  };
  return div(
    "",
    p("", `${plural(changes.length, "instance")} of ${names("service")} on ${names("node")}`),
    (isExpanded ? changes : changes.slice(0, 1)).map(describe),
    button(
      { class: "link", "aria-expanded": isExpanded, onClick: () => setExpanded(!isExpanded) },
      icon("expand"),
      `${count(changes.length - 1)} more`,
    ),
  );
}

/** @param {Change} change */
function describe({ service, id, node, reason, detail, since, after, count: changes }) {
  const summary =
    changes > 1 && `${plural(changes, "change")} since ${dateTime(since)}, and then ${after.replace("_", " ")}: `;
  return div(
    "",
    a({ href: href("services", service) }, id === service ? id : `${service}/${id}`),
    ` on ${node}: `,
    summary,
    reason,
    detail && pre("output", detail),
  );
}
