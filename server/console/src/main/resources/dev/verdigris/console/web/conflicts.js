// Lists the rows that violate a constraint because of concurrent writes.

import { a, div, span } from "./dom.js";
import { capitalize, display, truncate } from "./format.js";
import { href } from "./hooks.js";
import { existingRows, useQuery } from "./rows.js";
import { badge, card, empty, list, liveBadge, pending } from "./widgets.js";

/** @typedef {{ id: number, kind: string, table: string, key: string, columns: string, value: string, otherTable: string, otherKey: string, since: string }} Conflict */

const CHARS_MAX = 200;

const CONFLICTS = {
  sql: "SELECT kind, table_name, key, columns, value, other_table, other_key, since FROM verdigris_conflicts",
  isLive: true,
  rowsMax: 100_000,
};

/** @type {Record<string, (conflict: Conflict) => string>} */
const CAUSES = {
  unique: (conflict) => `Row ${conflict.otherKey} has this value`,
  reference: (conflict) => `${conflict.otherTable} has no row ${conflict.otherKey}`,
  check: (conflict) => `Violates ${conflict.otherKey}`,
};

/** @type {import("./widgets.js").Column<Conflict>[]} */
const COLUMNS = [
  { name: "Kind", sortKey: (each) => each.kind, cell: (each) => badge("warning", capitalize(each.kind)) },
  {
    name: "Table",
    sortKey: (each) => each.table,
    cell: (each) => a({ href: href("data", "tables", each.table) }, each.table),
  },
  { name: "Row", cell: (each) => span("mono", each.key) },
  { name: "Columns", cell: (each) => span("mono", each.columns) },
  { name: "Written value", cell: (each) => span("mono", each.value) },
  { name: "Cause", kind: "wide", cell: (each) => CAUSES[each.kind]?.(each) ?? each.otherKey },
  { name: "Since (UTC)", sortKey: (each) => each.since, cell: (each) => span("muted", each.since) },
];

export function Conflicts() {
  const state = useQuery(CONFLICTS);
  const conflicts = existingRows(state.result).map(({ id, values }) => {
    const [kind = "", table = "", key = "", columns = "", value = "", otherTable = "", otherKey = "", since = ""] =
      values.map((each) => truncate(display(each), CHARS_MAX));
    return { id, kind, table, key, columns, value, otherTable, otherKey, since };
  });
  const content = () => {
    // The table exists only once the schema has a constraint that can conflict.
    if (!state.result && !state.error?.message.includes("no such table")) return pending(state.error);
    return conflicts.length > 0
      ? list(COLUMNS, conflicts, (each) => each.id)
      : empty(
          "check",
          "No conflicts",
          "A row is listed here if concurrent writes on different nodes make it violate a unique, foreign key or check constraint.",
        );
  };
  return div("", card("Conflicts", state.result && liveBadge(!!state.error), content()));
}
