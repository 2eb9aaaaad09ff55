// A bar for each instance of a service, which shows when this node returned it.

import { useState } from "preact/hooks";
import { STATE_NAMES } from "./answers.js";
import { div, li, span, strong, ul } from "./dom.js";
import { capitalize, dateTime, duration } from "./format.js";
import { card, compareText, segmented, usePage } from "./widgets.js";

/** @typedef {import("./history.js").Change} Change */
/** @typedef {import("./history.js").Gap} Gap */
/** @typedef {import("./history.js").State | "fallback" | "flapping"} Kind */
/** @typedef {{ kind: Kind, from: number, to: number, reason: string }} Segment */

const HOUR_MS = 3_600_000;

/** @type {[hours: string, text: string][]} */
const PERIODS = [
  ["1", "Hour"],
  ["24", "Day"],
  ["168", "Week"],
];

const NAMES = { ...STATE_NAMES, fallback: "Last known or fails open" };

/** @param {{ datacenter: string, node: string, id: string }} instance */
const keyOf = ({ datacenter, node, id }) => JSON.stringify([id, node, datacenter]);

/** @param {{ page: import("./history.js").Page, instances: import("./catalog.js").Instance[] }} props */
export function Timeline({ page: { entries, begins, now, next }, instances }) {
  const [hours, setHours] = useState("24");
  const start = Math.max(now - Number(hours) * HOUR_MS, next ? (entries.at(-1)?.time ?? 0) : begins || now);
  const current = new Map(instances.map((each) => [keyOf(each), each]));
  const changes = entries.filter((each) => each.change !== "gap").filter((each) => each.time >= start);
  const failed = new Set(changes.filter((each) => each.after === "left_out" || each.count > 1).map(keyOf));
  /** @param {string} key */
  const hasFailed = (key) => Number(failed.has(key) || current.get(key)?.status === "critical");
  const all = new Map([...changes, ...instances].map((each) => [keyOf(each), each]));
  const [shown, pager] = usePage(
    [...all].sort(([a], [b]) => hasFailed(b) - hasFailed(a) || compareText(a, b)),
    hours,
  );

  /** @param {number} ms */
  const percent = (ms) => `${(100 * ms) / Math.max(1, now - start)}%`;
  const bars = shown.map(([key, { id, node, datacenter }]) => {
    const own = entries.filter(
      (each) => each.change === "gap" || (each.id === id && each.node === node && each.datacenter === datacenter),
    );
    const segments = segmentsOf(own, presentKind(current.get(key)?.answer), now)
      .map((each) => ({ ...each, from: Math.max(each.from, start) }))
      .filter((each) => each.to > each.from && each.kind !== "absent");
    const outMs = segments.reduce((sum, each) => sum + (each.kind === "left_out" ? each.to - each.from : 0), 0);
    const hasFlapped = segments.some((each) => each.kind === "flapping");
    const totals = [
      outMs > 0 && `${duration(outMs)} left out`,
      hasFlapped && "flapping",
      segments.some((each) => each.kind === "fallback") && NAMES.fallback.toLowerCase(),
    ];
    return li(
      { key },
      span({ class: "name", title: `${id} on ${node} in ${datacenter}` }, strong("", id), span("muted", ` ${node}`)),
      div(
        { class: "bar", "aria-hidden": true },
        segments.map(({ kind, from, to, reason }) =>
          span({
            class: `segment ${kind}`,
            style: { left: percent(from - start), width: percent(to - from) },
            title: `${NAMES[kind]} from ${dateTime(from)} for ${duration(to - from)}\n${reason}`,
          }),
        ),
      ),
      span("small muted number", capitalize(totals.filter(Boolean).join(", ")) || "No outage"),
    );
  });
  const legend = Object.entries(NAMES).map(
    ([kind, name]) => kind !== "absent" && span("inline small muted", span(`segment ${kind}`), name),
  );
  return card(
    "Timeline",
    [...legend, segmented("Period", PERIODS, hours, setHours)],
    ul(
      "timeline",
      bars,
      li(
        "small muted",
        span(""),
        div("axis", span("", dateTime(start)), span("", dateTime((start + now) / 2)), span("", "Now")),
      ),
    ),
    pager,
  );
}

/**
 * @param {import("./answers.js").Answer | undefined} answer
 * @returns {Kind}
 */
function presentKind(answer) {
  if (!answer) return "absent";
  if (!answer.returned) return "left_out";
  return answer.evidence === "current" ? "returned" : "fallback";
}

/**
 * Walks back from the present. A period without an entry has the state that follows it.
 * @param {(Change | Gap)[]} entries of one instance, the newest first
 * @param {Kind} present
 * @param {number} now
 * @returns {Segment[]} the oldest first
 */
function segmentsOf(entries, present, now) {
  /** @type {Segment[]} */
  const segments = [];
  let kind = present;
  let to = now;
  for (const entry of entries) {
    if (entry.change === "gap") {
      segments.push({ kind, from: entry.time, to, reason: "" });
      segments.push({ kind: "unknown", from: entry.since, to: entry.time, reason: entry.reason });
    } else {
      const isFallback = entry.after === "returned" && entry.evidence !== "current";
      segments.push({
        kind: isFallback ? "fallback" : entry.after,
        from: entry.time,
        to,
        reason: `${entry.reason}\n${entry.detail}`,
      });
      segments.push({
        kind: "flapping",
        from: entry.since,
        to: entry.time,
        reason: `${entry.count} changes\n${entry.between ?? ""}`,
      });
      kind = entry.before;
    }
    to = entry.since;
  }
  return [...segments, { kind, from: 0, to, reason: "" }].reverse();
}
