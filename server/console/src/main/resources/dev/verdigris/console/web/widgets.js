// The parts that several views share.

import { h } from "preact";
import { useState } from "preact/hooks";
import { UNREACHABLE } from "./api.js";
import {
  button,
  div,
  h1,
  h2,
  header,
  icon,
  input,
  label,
  nav,
  p,
  section,
  span,
  strong,
  table,
  tbody,
  td,
  th,
  thead,
  tr,
} from "./dom.js";
import { capitalize, count } from "./format.js";

/** @typedef {import("./dom.js").Child} Child */
/** @typedef {"good" | "warning" | "critical" | "neutral"} Tone */

const PAGE_ROWS = 50;

/**
 * @param {string} title
 * @param {Child} subtitle
 * @param {Child[]} actions
 */
export function pageHeader(title, subtitle, ...actions) {
  return header("page-header", div("", h1("", title), p("muted", subtitle)), div("toolbar", ...actions));
}

/**
 * @param {string} title
 * @param {Child} actions
 * @param {Child[]} content
 */
export function card(title, actions, ...content) {
  return section(
    { class: "card", "aria-label": title },
    header("", h2("", title), div("toolbar", actions)),
    ...content,
  );
}

/**
 * @param {string} name
 * @param {Child} value
 * @param {Child} detail
 * @param {Tone} tone
 */
export function stat(name, value, detail, tone = "neutral") {
  return div(
    { class: `card stat ${tone}`, role: "group", "aria-label": name },
    span("muted", name),
    strong("", value),
    span("muted", detail),
  );
}

/**
 * Each tone has its own shape, so that it does not depend on color.
 * @param {Tone} tone
 * @param {string} text
 */
export function badge(tone, text) {
  return span(`badge ${tone}`, text);
}

/** @param {string} text */
export function chip(text) {
  return span("chip", text);
}

/**
 * @param {import("./dom.js").IconName} symbol
 * @param {string} title
 * @param {Child[]} explanation
 */
export function empty(symbol, title, ...explanation) {
  return div("state", icon(symbol), strong("", title), p("muted", ...explanation));
}

export function loading() {
  return div(
    { class: "skeleton", role: "status", "aria-label": "Loading" },
    [0, 1, 2, 3].map(() => div("")),
  );
}

/** @param {import("./api.js").ApiError} error */
export function failure(error) {
  if (error.status === 403) return empty("lock", "You do not have access", capitalize(error.message));
  const title = error.status === UNREACHABLE ? "No connection" : "The request failed";
  return div(
    { class: "state critical", role: "alert" },
    icon("alert"),
    strong("", title),
    p("muted", capitalize(error.message)),
  );
}

/**
 * The state of data that has not arrived.
 * @param {import("./api.js").ApiError | undefined} error
 */
export function pending(error) {
  return error ? failure(error) : loading();
}

/**
 * @param {Tone} tone
 * @param {Child[]} content
 */
export function notice(tone, ...content) {
  return div(
    { class: `notice ${tone}`, role: tone === "critical" ? "alert" : "status" },
    icon(tone === "good" ? "check" : "alert"),
    ...content,
  );
}

/** @param {boolean} isInterrupted */
export function liveBadge(isInterrupted) {
  return isInterrupted ? badge("warning", "Reconnecting") : badge("good", "Live");
}

/**
 * The key `/` focuses the last search field of a page.
 * @param {string} name
 * @param {string} value
 * @param {(value: string) => void} onChange
 */
export function searchField(name, value, onChange) {
  return label(
    "search",
    icon("search"),
    input({
      type: "search",
      "aria-label": name,
      placeholder: name,
      value,
      onInput: (event) => onChange(event.currentTarget.value),
    }),
  );
}

/**
 * @template {string} T
 * @param {string} name
 * @param {[value: T, text: string][]} choices
 * @param {T} selected
 * @param {(value: T) => void} onChange
 */
export function segmented(name, choices, selected, onChange) {
  return div(
    { class: "segmented", role: "group", "aria-label": name },
    choices.map(([value, text]) =>
      button({ type: "button", "aria-pressed": value === selected, onClick: () => onChange(value) }, text),
    ),
  );
}

/**
 * @param {string} name
 * @param {boolean} checked
 * @param {(checked: boolean) => void} onChange
 */
export function toggle(name, checked, onChange) {
  return label(
    "toggle",
    input({
      type: "checkbox",
      role: "switch",
      checked,
      onChange: (event) => onChange(event.currentTarget.checked),
    }),
    name,
  );
}

/**
 * Returns one page of `rows`, and the controls that select it.
 * @template T
 * @param {T[]} rows
 * @param {string} selection describes the filter and order; a change returns to the first page
 * @returns {[T[], Child]}
 */
export function usePage(rows, selection = "") {
  const [wanted, setWanted] = useState({ page: 0, selection });
  /** @param {number} page */
  const setPage = (page) => setWanted({ page, selection });
  const last = Math.max(0, Math.ceil(rows.length / PAGE_ROWS) - 1);
  const page = wanted.selection === selection ? Math.min(wanted.page, last) : 0;
  const first = page * PAGE_ROWS;
  const shown = rows.slice(first, first + PAGE_ROWS);
  return [
    shown,
    last > 0 &&
      nav(
        { class: "pager", "aria-label": "Pages" },
        span("muted", `${count(first + 1)}–${count(first + shown.length)} of ${count(rows.length)}`),
        button({ disabled: page === 0, onClick: () => setPage(page - 1) }, "Previous"),
        button({ disabled: page === last, onClick: () => setPage(page + 1) }, "Next"),
      ),
  ];
}

/**
 * @template T
 * @typedef {object} Column
 * @property {string} name
 * @property {(row: T) => Child} cell
 * @property {(row: T) => string | number} [sortKey]
 * @property {"number" | "wide"} [kind]
 * @property {string} [help]
 */

/** Orders `web-2` before `web-10`. */
export const compareText = new Intl.Collator("en", { numeric: true }).compare;

/**
 * A table with pages and sortable columns. Rows keep their order until the user selects a column.
 * @template T
 * @param {{ columns: Column<T>[], rows: T[], keyOf: (row: T) => string | number, filter: string }} props
 */
function List({ columns, rows, keyOf, filter }) {
  const [order, setOrder] = useState({ name: "", sign: 1 });
  const sortKey = columns.find((column) => column.name === order.name)?.sortKey;
  const sorted = sortKey ? rows.toSorted((a, b) => order.sign * compare(sortKey(a), sortKey(b))) : rows;
  const [shown, pager] = usePage(sorted, JSON.stringify([filter, order]));

  /** @param {Column<T>} column */
  const heading = ({ name, kind, help, sortKey: isSortable }) => {
    const isSorted = name === order.name;
    const sign = isSorted ? -order.sign : kind === "number" ? -1 : 1;
    return th(
      {
        scope: "col",
        class: kind,
        title: help,
        "aria-sort": isSorted ? (order.sign > 0 ? "ascending" : "descending") : undefined,
      },
      isSortable ? button({ onClick: () => setOrder({ name, sign }) }, name) : name,
    );
  };
  const tracks = columns.map(({ kind }) => (kind === "wide" ? "minmax(26%, 1fr)" : "auto"));
  // A name with one or two figures fits any screen. The rows of other lists become cards on a narrow one.
  const isCompact = columns.length <= 3 && columns[0]?.kind === "wide";
  return div(
    "",
    div(
      "list-frame",
      table(
        { class: isCompact ? "list" : "list stackable", style: { gridTemplateColumns: tracks.join(" ") } },
        thead("", tr("", columns.map(heading))),
        tbody(
          "",
          shown.map((row) =>
            tr(
              { key: keyOf(row) },
              columns.map((column) => td({ class: column.kind, "data-label": column.name }, column.cell(row))),
            ),
          ),
        ),
      ),
    ),
    pager,
  );
}

/**
 * @param {string | number} a
 * @param {string | number} b
 */
function compare(a, b) {
  return typeof a === "number" && typeof b === "number" ? a - b : compareText(String(a), String(b));
}

/**
 * @template T
 * @param {Column<T>[]} columns
 * @param {T[]} rows
 * @param {(row: T) => string | number} keyOf
 * @param {string} filter describes how the rows were selected
 */
export function list(columns, rows, keyOf, filter = "") {
  return h(/** @type {typeof List<T>} */ (List), { columns, rows, keyOf, filter });
}
