// Polls the node's health in every view, and derives the samples of the charts from its counters.

import { useEffect, useRef, useState } from "preact/hooks";
import { usePolled } from "./hooks.js";

/** @typedef {{ code: string, critical: boolean, since: string, message: string }} Problem */
/**
 * @typedef {object} Status
 * @property {string} actor_id
 * @property {string} address
 * @property {boolean} ready
 * @property {Problem[]} problems
 * @property {number} alive including this node
 * @property {number} suspect
 * @property {number} down
 * @property {number} missing_versions
 * @property {number} missing_ms
 * @property {number} disk_free_bytes
 * @property {number} monotonic_ms
 * @property {number} local_versions
 * @property {number} remote_versions
 * @property {[boundMs: number, count: number][]} delay_buckets
 */
/**
 * Rates per second and delays in milliseconds. A missing value leaves a gap in its chart.
 * @typedef {{ seconds: number, local?: number, remote?: number, median?: number, p99?: number }} Sample
 */
/** @typedef {import("./hooks.js").Polled<Status> & { samples: Sample[] }} StatusHistory */

export const HISTORY_SECONDS = 300;
const POLL_PAUSE_MS = 1000;

/** Readings that are further apart, after an outage or in a hidden tab, are not connected. */
const GAP_MS = 10_000;

/** @returns {StatusHistory} */
export function useStatus() {
  /** @type {import("./hooks.js").Polled<Status>} */
  const polled = usePolled("status", POLL_PAUSE_MS);
  const { data } = polled;
  const previous = useRef(data);
  const [samples, setSamples] = useState(/** @type {Sample[]} */ ([]));
  useEffect(() => {
    if (previous.current && data) {
      const sample = sampleBetween(previous.current, data);
      setSamples((old) => [...old.filter((each) => each.seconds > sample.seconds - HISTORY_SECONDS), sample]);
    }
    previous.current = data;
  }, [data]);
  return { ...polled, samples };
}

/**
 * @param {Status} before
 * @param {Status} after
 * @returns {Sample}
 */
function sampleBetween(before, after) {
  const seconds = (performance.timeOrigin + performance.now()) / 1000;
  const ms = after.monotonic_ms - before.monotonic_ms;
  if (before.actor_id !== after.actor_id || ms <= 0 || ms > GAP_MS) return { seconds };
  const counted = new Map(before.delay_buckets);
  const added = after.delay_buckets.map(([bound, count]) => ({
    bound,
    count: Math.max(0, count - (counted.get(bound) ?? 0)),
  }));
  const total = added.reduce((sum, bucket) => sum + bucket.count, 0);
  /** @param {number} fraction */
  const quantile = (fraction) => {
    let remaining = total * fraction;
    return total === 0 ? undefined : added.find((bucket) => (remaining -= bucket.count) <= 0)?.bound;
  };
  return {
    seconds,
    local: (Math.max(0, after.local_versions - before.local_versions) * 1000) / ms,
    remote: (Math.max(0, after.remote_versions - before.remote_versions) * 1000) / ms,
    median: quantile(0.5),
    p99: quantile(0.99),
  };
}

/**
 * @param {Status} status
 * @returns {[import("./widgets.js").Tone, string]}
 */
export function healthOf({ problems, ready }) {
  if (problems.some((problem) => problem.critical)) return ["critical", "Unhealthy"];
  if (!ready) return ["warning", "Catching up"];
  return problems.length > 0 ? ["warning", "Degraded"] : ["good", "Healthy"];
}
