// Lists the writes that concurrent changes have discarded.

import { useMemo, useState } from "preact/hooks";
import { div, span } from "./dom.js";
import { capitalize, display, literal, truncate } from "./format.js";
import { existingRows, useQuery } from "./rows.js";
import { badge, card, empty, list, liveBadge, pending, searchField } from "./widgets.js";

/** @typedef {{ id: number, cells: string[] }} Entry */

const CHARS_MAX = 200;
const ACTOR_CHARS = 8;
const SELECT = `SELECT cause, table_name, key, column_name, value, actor, written_at,
  winner_value, winner_actor, winner_written_at FROM verdigris_discarded_writes`;

/** @type {(name: string, at: number) => import("./widgets.js").Column<Entry>} */
const plain = (name, at) => ({
  name,
  sortKey: (each) => each.cells[at] ?? "",
  cell: (each) => span("mono", each.cells[at]),
});

/** @type {(name: string, at: number) => import("./widgets.js").Column<Entry>} */
const writer = (name, at) => ({
  name,
  sortKey: (each) => each.cells[at + 1] ?? "",
  cell: (each) => span("muted", `${each.cells[at]?.slice(0, ACTOR_CHARS)} at ${each.cells[at + 1]}`),
});

/** @type {import("./widgets.js").Column<Entry>[]} */
const COLUMNS = [
  { ...plain("Cause", 0), cell: (each) => badge("warning", capitalize(each.cells[0] ?? "")) },
  plain("Table", 1),
  plain("Row", 2),
  plain("Column", 3),
  plain("Lost value", 4),
  writer("Written by (UTC)", 5),
  plain("Winner", 7),
  writer("Won by (UTC)", 8),
];

/** A user with grants has to name a table. */
export function Discarded() {
  const [table, setTable] = useState("");
  const query = useMemo(
    () => ({
      sql: table ? `${SELECT} WHERE table_name = ${literal(table)}` : SELECT,
      isLive: true,
      rowsMax: 100_000,
    }),
    [table],
  );
  const state = useQuery(query);
  const entries = existingRows(state.result)
    .map(({ id, values }) => ({ id, cells: values.map((each) => truncate(display(each), CHARS_MAX)) }))
    .reverse();
  const content = () => {
    if (!state.result) return pending(state.error);
    return entries.length > 0
      ? list(COLUMNS, entries, (each) => each.id)
      : empty(
          "check",
          "No discarded writes",
          "A value is listed here if this node had it, and a concurrent change on another node replaced it.",
        );
  };
  const tools = [searchField("Exact table name", table, setTable), state.result && liveBadge(!!state.error)];
  return div("", card("Discarded writes", div("inline", ...tools), content()));
}
