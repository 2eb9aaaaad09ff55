// Runs a query or a live query, and keeps its rows for rendering.

import { useEffect, useState } from "preact/hooks";
import { ApiError, UNREACHABLE, stream } from "./api.js";
import { count } from "./format.js";
import { useVisible } from "./hooks.js";

/** @typedef {import("./api.js").Value} Value */
/**
 * @typedef {object} Row
 * @property {number} id
 * @property {Value[]} values
 * @property {"insert" | "update" | "delete"} [change] set for a short time after a change
 * @property {boolean[]} [changedColumns]
 */
/**
 * @typedef {object} Result
 * @property {string[]} columns
 * @property {Row[]} rows
 * @property {boolean} [isTruncated]
 * @property {number} [seconds] the time that the node took
 * @property {number} [changes] the number of changes since the first result
 */
/**
 * Neither field is set while the query runs. Both are set while a live query reconnects.
 * @typedef {{ result?: Result, error?: ApiError }} QueryState
 */
/**
 * @typedef {object} Query
 * @property {string} sql
 * @property {boolean} isLive
 * @property {number} rowsMax a longer result is truncated, and a longer live result fails
 */

const RENDER_PAUSE_MS = 100;
const HIGHLIGHT_MS = 3000;
const RECONNECT_PAUSE_MS = 2000;

/** The rows of one response. Without `ORDER BY`, inserted rows come first, so that they appear on the first page. */
class RowSet {
  /** @type {string[]} */
  columns = [];
  /** @type {Map<number, Row & { position: number, sortKey: string }>} */
  rows = new Map();
  /** @type {Map<number, number>} the time at which each highlight ends, by row ID */
  highlights = new Map();
  changes = 0;
  /** The number of rows, without the deleted ones that are still shown. */
  size = 0;
  /** @type {number | undefined} */
  seconds;

  /** @param {import("./api.js").Line} line */
  apply({ columns, row, eoq, change }) {
    if (columns) this.columns = columns;
    if (row) this.rows.set(row[0], { id: row[0], values: row[1], position: this.rows.size, sortKey: row[2] ?? "" });
    if (row || change?.[0] === "insert") this.size++;
    if (change?.[0] === "delete") this.size--;
    if (eoq) this.seconds = eoq.time;
    if (!change) return;
    const [kind, id, values, , sortKey = ""] = change;
    const old = this.rows.get(id);
    this.changes++;
    this.rows.set(id, {
      id,
      values,
      position: old?.position ?? -this.changes,
      sortKey,
      change: kind,
      changedColumns: values.map(
        (value, i) =>
          kind === "update" && (old?.changedColumns?.[i] || JSON.stringify(value) !== JSON.stringify(old?.values[i])),
      ),
    });
    this.highlights.set(id, performance.now() + HIGHLIGHT_MS);
  }

  /** Removes the highlights that have ended, with the rows that were deleted. */
  expire() {
    const before = this.highlights.size;
    for (const [id, end] of this.highlights) {
      const row = this.rows.get(id);
      if (!row || end > performance.now()) continue;
      this.highlights.delete(id);
      if (row.change === "delete") this.rows.delete(id);
      else this.rows.set(id, { id, values: row.values, position: row.position, sortKey: row.sortKey });
    }
    return this.highlights.size < before;
  }

  /** @returns {Result} */
  toResult() {
    const rows = [...this.rows.values()].sort((a, b) =>
      a.sortKey === b.sortKey ? a.position - b.position : a.sortKey < b.sortKey ? -1 : 1,
    );
    return { columns: this.columns, rows, seconds: this.seconds, changes: this.changes };
  }
}

/**
 * Reads one response to its end.
 * @param {Query} query
 * @param {AbortSignal} signal
 * @param {(result: Result) => void} publish
 */
async function read({ sql, isLive, rowsMax }, signal, publish) {
  const set = new RowSet();
  let publishedChanges = 0;
  let hasResult = false;
  let inserts = 0;
  /** @type {import("./api.js").Line[]} the changes of the unfinished batch */
  const batch = [];
  const timer = setInterval(() => {
    if (set.expire() || set.changes > publishedChanges) publish(set.toResult());
    publishedChanges = set.changes;
  }, RENDER_PAUSE_MS);
  try {
    for await (const line of stream(sql, isLive, signal)) {
      if (line.row && !isLive && set.size === rowsMax) return publish({ ...set.toResult(), isTruncated: true });
      if (line.change) batch.push(line);
      else set.apply(line);
      if (line.eob) batch.splice(0).forEach((change) => set.apply(change));
      inserts = line.eob ? 0 : inserts + Number(line.change?.[0] === "insert");
      if (Math.max(set.size, inserts) > rowsMax) {
        throw new ApiError(413, `The live result has more than ${count(rowsMax)} rows. Narrow it with WHERE or LIMIT.`);
      }
      if (line.eoq && !isLive) return publish(set.toResult());
      if (line.eob && !hasResult) publish(set.toResult());
      hasResult ||= !!line.eob;
    }
    throw new ApiError(UNREACHABLE, "The connection to the node was lost.");
  } finally {
    clearInterval(timer);
  }
}

/**
 * Runs `query`, and again whenever another object is passed. A live query reconnects after an
 * outage, and pauses in a hidden tab because browsers allow only six connections to a host.
 * @param {Query | null} query
 * @returns {QueryState}
 */
export function useQuery(query) {
  const [state, setState] = useState(/** @type {QueryState & { query: Query | null }} */ ({ query }));
  const isActive = useVisible() || !query?.isLive;
  useEffect(() => {
    if (!query || !isActive) return;
    const controller = new AbortController();
    const { signal } = controller;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let timer;
    const run = async () => {
      let wasRunning = false;
      try {
        await read(query, signal, (result) => {
          wasRunning = true;
          if (!signal.aborted) setState({ query, result });
        });
      } catch (thrown) {
        if (signal.aborted) return;
        const error = ApiError.from(thrown);
        // A stream that ends with an error can start again, unless the next attempt fails too.
        const isTemporary = error.status === UNREACHABLE || error.status >= 502 || (wasRunning && error.status === 200);
        const retries = query.isLive && isTemporary;
        setState((old) => ({ query, error, result: retries && old.query === query ? old.result : undefined }));
        if (retries) timer = setTimeout(run, RECONNECT_PAUSE_MS);
      }
    };
    void run();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [query, isActive]);
  return state.query === query ? state : {};
}

/**
 * Returns the rows without those that are shown only to highlight their deletion.
 * @param {Result | undefined} result
 */
export function existingRows(result) {
  return result?.rows.filter((row) => row.change !== "delete") ?? [];
}
