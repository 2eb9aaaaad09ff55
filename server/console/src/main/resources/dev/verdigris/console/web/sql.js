// Syntax highlighting.

import { pre, span } from "./dom.js";

const KEYWORDS = `add all alter and as asc between by cascade case cast check collate conflict constraint create cross
  default delete desc distinct do drop else end except exists explain foreign from full glob group having if in index
  inner insert intersect into is join key left like limit not null offset on or order outer over partition primary
  recursive references replace returning right rowid select set strict table then trigger union unique update using
  values view when where window with without`;

const TOKEN = new RegExp(
  [
    String.raw`(?<comment>--.*|/\*[^]*?(?:\*/|$))`,
    String.raw`(?<string>'[^']*'?)`,
    String.raw`(?<number>\b\d+(?:\.\d+)?\b)`,
    String.raw`(?<keyword>\b(?:${KEYWORDS.split(/\s+/).join("|")})\b)`,
    String.raw`"[^"]*"?|\w+|[^]`,
  ].join("|"),
  "gi",
);

/** Longer text is shown without highlighting, which would slow down typing. */
const HIGHLIGHTED_CHARS_MAX = 20_000;

/**
 * @param {string} sql
 * @returns {import("./dom.js").Leaf[]}
 */
export function highlight(sql) {
  if (sql.length > HIGHLIGHTED_CHARS_MAX) return [sql];
  return Array.from(sql.matchAll(TOKEN), ({ 0: text, groups = {} }) => {
    const kind = Object.keys(groups).find((name) => groups[name]);
    return kind ? span(`sql-${kind}`, text) : text;
  });
}

/** @param {string} sql */
export function sqlBlock(sql) {
  return pre("sql", highlight(sql));
}
