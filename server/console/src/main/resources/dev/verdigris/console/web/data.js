// The data view: tables, the SQL editor and conflicts.

import { h } from "preact";
import { useMemo, useState } from "preact/hooks";
import { Blame } from "./blame.js";
import { Conflicts } from "./conflicts.js";
import { Discarded } from "./discarded.js";
import { a, button, code, div, form, icon, input, label, nav, p, span, strong } from "./dom.js";
import { Editor, sqlFailure } from "./editor.js";
import { count, identifier, literal, matches } from "./format.js";
import { href, usePolled } from "./hooks.js";
import { ROWS_MAX, results, summary } from "./results.js";
import { useQuery } from "./rows.js";
import { sqlBlock } from "./sql.js";
import { card, chip, empty, list, loading, pageHeader, pending, searchField, segmented, toggle } from "./widgets.js";

/** @typedef {{ name: string, type: string, not_null: boolean, default: string | null, key_position: number }} TableColumn */
/** @typedef {{ name: string, kind: "replicated" | "local" | "view", columns: TableColumn[], statements: string[] }} Table */

const POLL_PAUSE_MS = 10_000;
const BROWSED_ROWS_MAX = 1000;

/** The tables and views that Verdigris creates. Their prefixes are not reserved. */
const BUILT_IN = new Set([
  "bridge_breakers",
  "bridge_gateways",
  "bridge_regions",
  "consul_checks",
  "consul_imports",
  "consul_services",
  "discovery_checks",
  "discovery_deregistrations",
  "discovery_detail_exports",
  "discovery_exports",
  "discovery_instances",
  "discovery_interests",
  "discovery_kv",
  "discovery_nodes",
  "discovery_queries",
  "discovery_remote_details",
  "discovery_remote_services",
  "discovery_services",
  "verdigris_conflicts",
  "verdigris_discarded_writes",
  "verdigris_hosts",
]);

/** @type {import("./widgets.js").Column<TableColumn>[]} */
const SCHEMA_COLUMNS = [
  { name: "Column", cell: (column) => strong("mono", column.name) },
  { name: "Type", cell: (column) => span("mono", column.type) },
  {
    name: "Constraints",
    cell: (column) =>
      div("inline", column.key_position > 0 && chip("primary key"), column.not_null && chip("not null")),
  },
  { name: "Default", kind: "wide", cell: (column) => span("mono", column.default) },
];

/** @param {{ path: string[], session: import("./api.js").Session, draft: string, setDraft: (sql: string) => void }} props */
export function DataView({ path: [page, name], session, draft, setDraft }) {
  /** @type {import("./hooks.js").Polled<Table[]>} */
  const { data: tables, error, refresh } = usePolled("tables", POLL_PAUSE_MS);
  const [filter, setFilter] = useState("");
  const content = () => {
    if (page === "conflicts") return h(Conflicts, {});
    if (page === "discarded") return h(Discarded, {});
    if (page !== "tables") return h(Editor, { session, draft, setDraft, onWritten: refresh });
    if (!tables) return div("card", pending(error));
    const table = tables.find((each) => each.name === name);
    return table
      ? h(TablePage, { key: JSON.stringify(table), table, setDraft })
      : div(
          "card",
          empty(
            "table",
            "No such table",
            code("", name),
            " does not exist on this node, or you have no grant to read it.",
          ),
        );
  };
  /** @type {(target: string, isCurrent: boolean, symbol: import("./dom.js").IconName, text: string) => import("./dom.js").Element} */
  const link = (target, isCurrent, symbol, text) =>
    a(
      { key: target, href: target, title: text, "aria-current": isCurrent ? "page" : undefined },
      icon(symbol),
      span("name", text),
    );
  const shown = tables?.filter((table) => matches(filter, table.name));
  const { own, builtIn } = Object.groupBy(shown ?? [], (table) => (BUILT_IN.has(table.name) ? "builtIn" : "own"));
  /** @param {Table} table */
  const tableLink = (table) =>
    link(
      href("data", "tables", table.name),
      page === "tables" && table.name === name,
      table.kind === "view" ? "view" : "table",
      table.name,
    );
  return div(
    "stack",
    pageHeader("Data", "This node's copy of the database"),
    div(
      "split",
      nav(
        { class: "card sidebar", "aria-label": "Data" },
        link(href("data"), !["conflicts", "discarded", "tables"].includes(page ?? ""), "editor", "SQL editor"),
        link(href("data", "conflicts"), page === "conflicts", "alert", "Conflicts"),
        link(href("data", "discarded"), page === "discarded", "close", "Discarded writes"),
        strong("", "Tables"),
        searchField("Find a table", filter, setFilter),
        own?.map(tableLink),
        builtIn && strong("", "Built-in tables"),
        builtIn?.map(tableLink),
        shown?.length === 0 &&
          span("muted small", filter ? "No table matches." : "There is no table that you can read."),
        !shown && (error ? span("critical small", error.message) : loading()),
      ),
      content(),
    ),
  );
}

/** @param {{ table: Table, setDraft: (sql: string) => void }} props */
function TablePage({ table, setDraft }) {
  const [tab, setTab] = useState(/** @type {"rows" | "schema"} */ ("rows"));
  const openEditor = () => {
    setDraft(`SELECT *\nFROM ${identifier(table.name)}\nLIMIT 100`);
    location.hash = href("data");
  };
  return card(
    table.name,
    [
      chip({ replicated: "Replicated", local: "On this node only", view: "View" }[table.kind]),
      segmented(
        "Page",
        [
          ["rows", "Rows"],
          ["schema", "Schema"],
        ],
        tab,
        setTab,
      ),
      button({ onClick: openEditor }, "Open in editor"),
    ],
    tab === "rows"
      ? h(TableRows, { table })
      : [
          list(SCHEMA_COLUMNS, table.columns, (column) => column.name),
          div("definition", sqlBlock(table.statements.map((sql) => `${sql};`).join("\n\n"))),
        ],
  );
}

/** @param {{ table: Table }} props */
function TableRows({ table }) {
  const [text, setText] = useState("");
  const [request, setRequest] = useState({ condition: "", isLive: false });
  const query = useMemo(() => {
    const where = request.condition.trim() ? ` WHERE ${request.condition}\n` : " ";
    // The extra row reveals that there are more.
    const limit = BROWSED_ROWS_MAX + (request.isLive ? 0 : 1);
    return {
      sql: `SELECT * FROM ${identifier(table.name)}${where}LIMIT ${limit}`,
      isLive: request.isLive,
      rowsMax: request.isLive ? ROWS_MAX : BROWSED_ROWS_MAX,
    };
  }, [table.name, request]);
  const state = useQuery(query);
  const { result, error } = state;

  /** @type {import("./results.js").Details} */
  const writers = (row, column) => {
    const keys = table.columns.filter((each) => each.key_position > 0).sort((x, y) => x.key_position - y.key_position);
    const parameters = new URLSearchParams({ table: table.name });
    for (const key of keys) parameters.append("key", literal(row.values[result?.columns.indexOf(key.name) ?? -1]));
    const route = `blame?${parameters}`;
    return h(Blame, { key: route, route, column, revision: row.values });
  };
  /** @param {Event} event */
  const onSubmit = (event) => {
    event.preventDefault();
    setRequest({ ...request, condition: text });
  };
  const isReplicated = table.kind === "replicated";
  return div(
    "",
    form(
      { class: "condition", onSubmit },
      label(
        "",
        span("mono sql-keyword", "WHERE"),
        input({
          class: "mono",
          placeholder: "condition",
          spellcheck: false,
          value: text,
          onInput: (event) => setText(event.currentTarget.value),
        }),
      ),
      button({}, "Apply"),
      table.kind !== "local" && toggle("Live", request.isLive, (isLive) => setRequest({ condition: text, isLive })),
      summary(state, request.isLive),
    ),
    result
      ? results(result, request.isLive, isReplicated ? writers : undefined)
      : error
        ? sqlFailure(error)
        : loading(),
    !!result?.rows.length &&
      p(
        "footnote muted small",
        isReplicated && "Select a cell to see which node wrote it. ",
        `At most ${count(BROWSED_ROWS_MAX)} rows are listed.`,
      ),
  );
}
