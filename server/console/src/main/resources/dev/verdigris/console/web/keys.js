// Browses the KV store as directories.

import { h } from "preact";
import { useMemo, useState } from "preact/hooks";
import { a, button, div, nav, span, strong } from "./dom.js";
import { bytes, display, matches, plural } from "./format.js";
import { href } from "./hooks.js";
import { KeyEditor } from "./key-editor.js";
import { existingRows, useQuery } from "./rows.js";
import { card, compareText, empty, list, liveBadge, pageHeader, pending, searchField } from "./widgets.js";

/** @typedef {{ name: string, isDirectory: boolean, keys: number, size: number }} Item the name is relative to the prefix */

/** @type {import("./rows.js").Query} */
const KEYS = { sql: "SELECT key, length(CAST(value AS BLOB)) FROM discovery_kv", isLive: true, rowsMax: 200_000 };

/** @param {{ prefix: string, selected: string | undefined, mayWrite: boolean }} props `selected` is empty for a new key */
export function KeysView({ prefix, selected, mayWrite }) {
  const { result, error } = useQuery(KEYS);
  const [filter, setFilter] = useState("");
  const items = useMemo(() => itemsOf(existingRows(result), prefix, filter), [result, prefix, filter]);
  const header = pageHeader(
    "Keys",
    "The KV store, which all nodes share",
    result && liveBadge(!!error),
    mayWrite && button({ onClick: () => location.assign(href("keys", prefix, "")) }, "New key"),
  );
  if (!result) return div("stack", header, div("card", pending(error)));

  /** @type {import("./widgets.js").Column<Item>[]} */
  const columns = [
    {
      name: "Name",
      kind: "wide",
      sortKey: (each) => each.name,
      cell: ({ name, isDirectory, keys }) =>
        isDirectory
          ? [a({ href: href("keys", prefix + name) }, strong("", name)), div("small muted", plural(keys, "key"))]
          : a({ href: href("keys", prefix, prefix + name) }, name || prefix),
    },
    { name: "Size", kind: "number", sortKey: (each) => each.size, cell: (each) => span("muted", bytes(each.size)) },
  ];
  const parts = prefix.match(/[^/]*\//g) ?? [];
  const listing = card(
    "Directory",
    searchField("Find a key", filter, setFilter),
    nav(
      { class: "condition", "aria-label": "Path" },
      a({ href: href("keys") }, "All keys"),
      parts.map((part, i) => a({ href: href("keys", parts.slice(0, i + 1).join("")) }, part)),
    ),
    items.length > 0
      ? list(columns, items, (each) => each.name, prefix + filter)
      : empty("keys", filter ? "No matching keys" : "No keys"),
  );
  return div(
    "stack",
    header,
    div(
      selected === undefined ? "" : "columns keys",
      listing,
      selected !== undefined && h(KeyEditor, { key: selected, name: selected, prefix, mayWrite }),
    ),
  );
}

/**
 * Returns the entries of a directory or, with a filter, the matching keys anywhere below it.
 * @param {import("./rows.js").Row[]} rows
 * @param {string} prefix
 * @param {string} filter
 */
function itemsOf(rows, prefix, filter) {
  /** @type {Map<string, Item>} */
  const items = new Map();
  for (const { values } of rows) {
    const key = display(values[0]);
    const rest = key.slice(prefix.length);
    if (!key.startsWith(prefix) || !matches(filter, rest)) continue;
    const isDirectory = !filter && rest.includes("/");
    const name = isDirectory ? rest.slice(0, rest.indexOf("/") + 1) : rest;
    const { keys, size } = items.get(name) ?? { keys: 0, size: 0 };
    items.set(name, { name, isDirectory, keys: keys + 1, size: size + Number(values[1]) });
  }
  return [...items.values()].sort(
    (x, y) => Number(y.isDirectory) - Number(x.isDirectory) || compareText(x.name, y.name),
  );
}
