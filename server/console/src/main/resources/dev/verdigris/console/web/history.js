// This node's service history, as a list of changes.

import { h } from "preact";
import { useState } from "preact/hooks";
import { STATE_NAMES, fallbackName } from "./answers.js";
import { a, button, div, icon, li, p, pre, span, ul } from "./dom.js";
import { count, dateTime, duration, plural } from "./format.js";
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
 * @property {string} [between] what interrupted the final state of a flapping instance
 * @property {boolean} [modified] whether a registration changed the address, port, tags or weights
 */
/** @typedef {{ time: number, description: string }} Request what a user did at this node */
/** @typedef {{ begins: number, now: number, next: number, entries: (Change | Gap)[], requests?: Request[], more_requests?: boolean }} Page the newest entry is first */

const POLL_PAUSE_MS = 3000;

/** An event with more instances is one item. */
const SEPARATE_MAX = 4;

/** A change is labeled with the state that it leads to. */
const LABELS = /** @type {const} */ ({
  entered: ["good", "returned"],
  in: ["good", "returned"],
  left: ["critical", "left_out"],
  out: ["critical", "left_out"],
  flapped: ["warning", "flapping"],
  removed: ["neutral", "absent"],
  gap: ["neutral", "unknown"],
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
  const { entries, requests = [] } = data;
  const scope =
    data.next || data.more_requests
      ? `The last ${count(entries.length + requests.length)}; verdigris service history lists older ones`
      : "This node's answers, and the requests that it received";
  return card(
    "Recent changes",
    error ? badge("warning", "Not current") : span("muted small", scope),
    entries.length + requests.length > 0
      ? h(Changes, { entries, requests })
      : empty("check", "No changes", data.begins > 0 && `The history begins at ${dateTime(data.begins)}.`),
  );
}

/** @param {{ entries: Page["entries"], requests: Request[] }} props */
function Changes({ entries, requests }) {
  const events = Map.groupBy(
    entries.filter((each) => each.change !== "gap"),
    (each) => each.event,
  );
  /** @param {Change} change */
  const peersOf = (change) => events.get(change.event) ?? [];
  const listed = entries.filter(
    (each) => each.change === "gap" || peersOf(each).length <= SEPARATE_MAX || peersOf(each).at(-1) === each,
  );
  const [shown, pager] = usePage([...listed, ...requests].sort((x, y) => y.time - x.time));
  /** @param {Change | Gap | Request} entry */
  const item = (entry) => {
    if ("description" in entry)
      return li("", badge("neutral", "Request"), p("", entry.description), span("muted", dateTime(entry.time)));
    const label = labelOf(entry);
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

/** @param {Change | Gap} entry */
function labelOf(entry) {
  if (entry.change === "in" || entry.change === "entered") {
    const doubt = fallbackName(entry.evidence) ?? (entry.modified && "Modified");
    if (doubt) return badge("warning", doubt);
  }
  const [tone, state] = LABELS[entry.change];
  return badge(tone, STATE_NAMES[state]);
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
function describe({ service, id, node, reason, detail, between, since, after, count: changes }) {
  const summary =
    changes > 1 &&
    `${plural(changes, "change")} since ${dateTime(since)}, and then ${STATE_NAMES[after].toLowerCase()}: `;
  return div(
    "",
    a({ href: href("services", service) }, id === service ? id : `${service}/${id}`),
    ` on ${node}: `,
    summary,
    reason,
    detail && pre("output", detail),
    between && p("muted", `In between: ${between}`),
  );
}
