// Whether this node's lookups return an instance, in the words of `service explain`.

import { useMemo } from "preact/hooks";
import { UNREACHABLE } from "./api.js";
import { div, span } from "./dom.js";
import { capitalize, count } from "./format.js";
import { usePolled } from "./hooks.js";
import { badge, notice } from "./widgets.js";

/** @typedef {"passing" | "warning" | "critical"} Health */
/** @typedef {{ status: Health, returned: boolean, evidence: string, unsupervised: boolean, reason: string }} Answer */

const POLL_PAUSE_MS = 2000;

/** The node's limit. It lists the returned instances first. */
const EXCEPTIONS_MAX = 2000;

/** The one word for each state of an instance, in all views. */
export const STATE_NAMES = {
  returned: "Returned",
  left_out: "Left out",
  absent: "Removed",
  flapping: "Flapping",
  unknown: "No record",
};

const FALLBACKS = new Map([
  ["last_known", "Last known"],
  ["fail_open", "Fails open"],
]);

/** Polls the instances that are not simply passing, supervised and returned. No table has their rank. */
export function useExceptions() {
  /** @type {import("./hooks.js").Polled<(Answer & { node: string, id: string })[]>} */
  const { data, error } = usePolled("../../v1/discovery/explain?exceptions", POLL_PAUSE_MS);
  const isRejected = error && error.status !== UNREACHABLE;
  // Old answers must not override the live queries, which continue while the node rejects this request.
  const answers = isRejected ? [] : (data ?? []);
  const gap = isRejected
    ? capitalize(error.message)
    : data?.[EXCEPTIONS_MAX - 1]?.returned && `The node explains at most ${count(EXCEPTIONS_MAX)} instances at once`;
  return {
    // An unchanged response keeps its identity, so that a large catalog is not joined again.
    answers: useMemo(() => answers, [JSON.stringify(answers)]),
    isLoaded: !!data || !!error,
    warning: gap && notice("warning", span("", `Lookups may differ from this page. ${gap}.`)),
  };
}

/**
 * Returns the answer for an instance that is no exception.
 * @param {Health} status
 * @returns {Answer}
 */
export function ordinaryAnswer(status) {
  return { status, returned: status !== "critical", evidence: "current", unsupervised: false, reason: "" };
}

/**
 * Returns the word for an instance that is returned only because its service has no better one.
 * @param {string} evidence
 */
export function fallbackName(evidence) {
  return FALLBACKS.get(evidence);
}

/**
 * Returns the status by which an instance is counted, sorted and filtered. An old result does not count as passing.
 * @param {Answer} answer
 * @returns {Health}
 */
export function severityOf({ status, returned, evidence }) {
  if (!returned || evidence === "fail_open") return "critical";
  return evidence === "last_known" ? "warning" : status;
}

/** @param {Answer} answer */
export function answerCell(answer) {
  const { status, returned, evidence, unsupervised } = answer;
  if (!returned) return badge("critical", STATE_NAMES.left_out);
  const fallback = fallbackName(evidence);
  if (fallback) return badge("warning", fallback);
  const remarks = [status !== "passing" && status, unsupervised && "unsupervised"].filter(Boolean);
  return [
    badge(remarks.length > 0 ? "warning" : "good", STATE_NAMES.returned),
    ...remarks.map((each) => div("small muted", each)),
  ];
}
