// The result of a query: a grid that highlights changes, and a panel for the selected cell.

import { h } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { aside, button, div, h2, header, icon, pre, span, table, tbody, td, th, thead, tr } from "./dom.js";
import { count, display, duration, plural, truncate, typeOf } from "./format.js";
import { existingRows } from "./rows.js";
import { empty, liveBadge, usePage } from "./widgets.js";

/** @typedef {import("./rows.js").Result} Result */
/** @typedef {import("./rows.js").Row} Row */
/** @typedef {(row: Row, column: string) => import("./dom.js").Child} Details */

/** The limit on the rows that the page keeps of one result. */
export const ROWS_MAX = 10_000;
const CELL_CHARS_MAX = 200;
const PANEL_CHARS_MAX = 100_000;

/** @type {Record<string, [rows: number, columns: number]>} */
const MOVES = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };

/**
 * @param {import("./rows.js").QueryState} state
 * @param {boolean} isLive
 */
export function summary({ result, error }, isLive) {
  if (!result) return null;
  const rows = result.isTruncated
    ? `First ${count(result.rows.length)} rows`
    : plural(existingRows(result).length, "row");
  const cost = result.seconds === undefined ? "" : ` in ${duration(result.seconds * 1000)}`;
  return isLive
    ? [span("muted", `${rows}, ${plural(result.changes ?? 0, "change")}`), liveBadge(!!error)]
    : span("muted", rows + cost);
}

/**
 * @param {Result} result
 * @param {boolean} isLive
 * @param {Details} [details] adds to the panel of a cell
 */
export function results(result, isLive, details) {
  return result.rows.length > 0
    ? h(Grid, { result, details })
    : empty(
        "table",
        "No rows",
        isLive ? "Matching rows appear here as soon as they are written." : "The query returned no rows.",
      );
}

/**
 * The grid is one tab stop. The arrow keys move within it, and Enter opens the panel.
 * @param {{ result: Result, details: Details | undefined }} props
 */
function Grid({ result: { columns, rows }, details }) {
  const [shown, pager] = usePage(rows);
  const [cursor, setCursor] = useState({ id: -1, column: 0 });
  const [isOpen, setOpen] = useState(false);
  const grid = useRef(/** @type {HTMLTableElement | null} */ (null));
  const selected = shown.find((row) => row.id === cursor.id);
  const focusable = selected ?? shown[0];
  useLayoutEffect(() => {
    if (!selected) setOpen(false);
  }, [selected]);

  /** @type {(row: number, column: number) => void} */
  const focus = (row, column) => grid.current?.tBodies[0]?.rows[row]?.cells[column]?.focus();
  const position = focusable ? shown.indexOf(focusable) : 0;
  const close = () => {
    focus(position, cursor.column);
    setOpen(false);
  };
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    const move = MOVES[event.key];
    if (move) focus(position + move[0], cursor.column + move[1]);
    else if (event.key === "Enter") setOpen(true);
    else return;
    event.preventDefault();
  };
  /** @type {(row: Row, column: number) => import("./dom.js").Element} */
  const cell = (row, column) =>
    td(
      {
        class: `value-${typeOf(row.values[column])}${row.changedColumns?.[column] ? " changed" : ""}`,
        tabIndex: row === focusable && column === cursor.column ? 0 : -1,
        "aria-selected": isOpen && row === selected && column === cursor.column,
        onFocus: () => setCursor({ id: row.id, column }),
        onClick: () => setOpen(true),
      },
      truncate(display(row.values[column]), CELL_CHARS_MAX),
    );
  /** @type {(name: string, column: number) => import("./dom.js").Element} */
  const heading = (name, column) =>
    th(
      {
        scope: "col",
        class: shown.some((row) => typeOf(row.values[column]) === "number") ? "number" : undefined,
      },
      name,
    );

  const name = columns[cursor.column] ?? "";
  const value = selected?.values[cursor.column];
  return div(
    { class: "results", onKeyDown: (event) => event.key === "Escape" && close() },
    div(
      "",
      div(
        "scroll",
        table(
          { class: "grid", role: "grid", "aria-label": "Rows", ref: grid, onKeyDown },
          thead("", tr("", columns.map(heading))),
          tbody(
            "",
            shown.map((row) =>
              tr(
                { key: row.id, class: row.change },
                columns.map((_, column) => cell(row, column)),
              ),
            ),
          ),
        ),
      ),
      pager,
    ),
    isOpen &&
      selected &&
      aside(
        { class: "panel", "aria-label": "Selected cell" },
        header("", h2("mono", name), button({ class: "plain", "aria-label": "Close", onClick: close }, icon("close"))),
        pre({ class: `value value-${typeOf(value)}`, tabIndex: 0 }, truncate(display(value), PANEL_CHARS_MAX)),
        details?.(selected, name),
      ),
  );
}
