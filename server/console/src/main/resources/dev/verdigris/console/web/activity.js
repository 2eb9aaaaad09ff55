// The activity view: running statements, live queries and memory.

import { h } from "preact";
import { useState } from "preact/hooks";
import { ApiError, call } from "./api.js";
import { button, div, span } from "./dom.js";
import { bytes, capitalize, count, duration, matches, short } from "./format.js";
import { usePolled } from "./hooks.js";
import { sqlBlock } from "./sql.js";
import { badge, card, chip, empty, list, notice, pageHeader, pending, searchField } from "./widgets.js";

/** @typedef {{ id: number, state: "waiting" | "reading" | "writing", source: string, user: string, client: string, elapsed_ms: number, memory_bytes: number, sql: string }} Statement */
/** @typedef {{ id: string, sql: string, strategy: "keyed" | "whole" | "pending", reason: string, rows: number, changes: number, subscribers: number, cost_ms_per_second: number }} LiveQuery */
/** @typedef {{ use: string, used_bytes: number, limit_bytes: number }} MemoryUse */

const STATEMENTS_PAUSE_MS = 1000;
const LIVE_QUERIES_PAUSE_MS = 2000;
const MEMORY_PAUSE_MS = 2000;

const TONES = /** @type {const} */ ({ waiting: "neutral", reading: "good", writing: "warning" });
const STRATEGIES = { keyed: "Incremental", whole: "Full", pending: "Starting" };
/** @type {Record<string, string>} */
const SOURCES = { http: "HTTP", postgres: "PostgreSQL", live_query: "Live query", template: "Template" };

/** @type {import("./widgets.js").Column<Statement>[]} */
const STATEMENT_COLUMNS = [
  { name: "ID", sortKey: (each) => each.id, cell: (each) => span("mono muted", each.id) },
  { name: "State", sortKey: (each) => each.state, cell: (each) => badge(TONES[each.state], capitalize(each.state)) },
  { name: "Statement", kind: "wide", cell: (each) => sqlBlock(each.sql) },
  {
    name: "Client",
    sortKey: (each) => each.user + each.client,
    cell: (each) => [
      div("inline", each.user, chip(SOURCES[each.source] ?? each.source)),
      div("small mono muted", each.client),
    ],
  },
  { name: "Memory", kind: "number", sortKey: (each) => each.memory_bytes, cell: (each) => bytes(each.memory_bytes) },
  { name: "Elapsed", kind: "number", sortKey: (each) => each.elapsed_ms, cell: (each) => duration(each.elapsed_ms) },
];

/** @type {import("./widgets.js").Column<LiveQuery>[]} */
const LIVE_QUERY_COLUMNS = [
  {
    name: "Query",
    kind: "wide",
    cell: (each) => [sqlBlock(each.sql), each.reason && div("small muted", `Evaluated in full: ${each.reason}`)],
  },
  { name: "Evaluation", sortKey: (each) => each.strategy, cell: (each) => chip(STRATEGIES[each.strategy]) },
  {
    name: "Subscribers",
    kind: "number",
    sortKey: (each) => each.subscribers,
    cell: (each) => count(each.subscribers),
  },
  { name: "Rows", kind: "number", sortKey: (each) => each.rows, cell: (each) => count(each.rows) },
  { name: "Changes", kind: "number", sortKey: (each) => each.changes, cell: (each) => count(each.changes) },
  {
    name: "Cost",
    kind: "number",
    help: "Evaluation time per second",
    sortKey: (each) => each.cost_ms_per_second,
    cell: (each) => `${short(Math.round(each.cost_ms_per_second * 100) / 100)} ms/s`,
  },
];

/** @type {Record<string, string>} */
const MEMORY_USES = {
  process: "Whole process",
  anonymous: "Anonymous memory",
  heap: "Java heap",
  catalog: "Service catalog",
  consul_api: "Consul API bodies",
  requests: "HTTP requests",
  transactions: "Large transactions",
  live_results: "Live query results",
  sql_cache: "Cached statements",
  health_logs: "Health announcements",
  live_events: "Unread live query events",
  sessions: "PostgreSQL sessions and templates",
  statements: "SQLite statements",
  network: "Unsent network buffers",
  peers: "Peer connections",
};

/** @type {import("./widgets.js").Column<MemoryUse>[]} */
const MEMORY_COLUMNS = [
  { name: "Use", kind: "wide", cell: (each) => MEMORY_USES[each.use] ?? each.use },
  { name: "Used", kind: "number", sortKey: (each) => each.used_bytes, cell: (each) => bytes(each.used_bytes) },
  { name: "Limit", kind: "number", sortKey: (each) => each.limit_bytes, cell: (each) => bytes(each.limit_bytes) },
];

/** @param {{ session: import("./api.js").Session }} props */
export function ActivityView({ session }) {
  const isAdmin = session.role === "admin";
  return div(
    "stack",
    pageHeader("Activity", "The work that this node does for its clients"),
    h(Statements, { isAdmin }),
    isAdmin
      ? h(LiveQueries, {})
      : card(
          "Live queries",
          null,
          empty("lock", "For admins only", "Live queries are shared between users, and their text can contain data."),
        ),
    h(Memory, {}),
  );
}

function Memory() {
  /** @type {import("./hooks.js").Polled<MemoryUse[]>} */
  const { data, error } = usePolled("memory", MEMORY_PAUSE_MS);
  return card("Memory", null, data ? list(MEMORY_COLUMNS, data, (each) => each.use) : pending(error));
}

/** @param {{ isAdmin: boolean }} props */
function Statements({ isAdmin }) {
  /** @type {import("./hooks.js").Polled<Statement[]>} */
  const { data, error, refresh } = usePolled("statements", STATEMENTS_PAUSE_MS);
  const [outcome, setOutcome] = useState(/** @type {[import("./widgets.js").Tone, string] | null} */ (null));

  /** @param {number} id */
  const cancel = async (id) => {
    try {
      const { canceled } = /** @type {{ canceled: boolean }} */ (await call(`cancel?id=${id}`));
      setOutcome(
        canceled ? ["good", `Statement ${id} was canceled.`] : ["warning", `Statement ${id} had already finished.`],
      );
    } catch (thrown) {
      setOutcome(["critical", `Statement ${id} was not canceled. ${capitalize(ApiError.from(thrown).message)}`]);
    }
    refresh();
  };
  /** @type {import("./widgets.js").Column<Statement>} */
  const action = {
    name: "Action",
    kind: "number",
    cell: ({ id }) =>
      button({ class: "danger", "aria-label": `Cancel statement ${id}`, onClick: () => cancel(id) }, "Cancel"),
  };
  const content = () => {
    if (!data) return pending(error);
    return data.length > 0
      ? list(isAdmin ? [...STATEMENT_COLUMNS, action] : STATEMENT_COLUMNS, data, (each) => each.id)
      : empty(
          "activity",
          "No statements are running",
          "Most finish too quickly to appear. Slow and waiting ones are listed here, oldest first.",
        );
  };
  return card(
    "Running statements",
    !isAdmin && span("muted", "Only your own. An admin sees all and can cancel them."),
    outcome &&
      div("padded", notice(outcome[0], span("", outcome[1]), button({ onClick: () => setOutcome(null) }, "Dismiss"))),
    content(),
  );
}

function LiveQueries() {
  /** @type {import("./hooks.js").Polled<{ total: number, queries: LiveQuery[] }>} */
  const { data, error } = usePolled("live-queries", LIVE_QUERIES_PAUSE_MS);
  const [filter, setFilter] = useState("");
  if (!data) return card("Live queries", null, pending(error));
  if (data.total === 0)
    return card(
      "Live queries",
      null,
      empty("view", "No live queries", "A query is listed here when a client subscribes to it."),
    );
  const shown = data.queries.filter((query) => matches(filter, query.sql));
  return card(
    "Live queries",
    [
      data.total > data.queries.length &&
        span("muted", `The ${count(data.queries.length)} most expensive of ${count(data.total)}`),
      searchField("Filter live queries", filter, setFilter),
    ],
    shown.length > 0
      ? list(LIVE_QUERY_COLUMNS, shown, (each) => each.id, filter)
      : empty("search", "No matching live queries", "Change the filter to see others."),
  );
}
