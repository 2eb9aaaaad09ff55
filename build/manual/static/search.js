// The search page: lists the sections that match a query, each with an excerpt.
/* global MiniSearch, SECTIONS, Stemmer */
"use strict";

const RESULTS_MAX = 30;
const EXCERPT_LENGTH = 260;
const EXCERPT_LEAD = 60;

/** A word, a number, or a name such as `skip-down` or `inbound_blocked`. */
const TOKEN = /[\p{L}\p{N}]+(?:[-_]+[\p{L}\p{N}]+)*/gu;
const STOP_WORDS = new Set(["a", "an", "do", "how", "i", "is", "my", "of", "the", "to", "what"]);
/** Stems that are indexed as another, because readers cannot know which word the manual uses. */
const SYNONYMS = new Map([["recov", "restor"]]);
/** These pages are searched separately from the user's manual. */
const MAINTAINER_PAGES =
  /^(docs\/(design\/|internals\/|vocabulary)|bench\/|testing\/|clients\/conformance\/|ARCHITECTURE|CONTRIBUTING)/;
/** These pages are about earlier releases, and rank last. */
const HISTORY_PAGES = /^(CHANGELOG|docs\/reference\/older-releases)/;

const stemmer = new Stemmer();
/** @type {Map<string, string>} */
const stems = new Map();

const index = new MiniSearch({
  idField: "url",
  fields: ["page", "heading", "text"],
  storeFields: ["page", "heading", "text"],
  tokenize: (text) => tokenize(text).flatMap(withParts),
  processTerm: stem,
  searchOptions: {
    boost: { heading: 3, page: 1.5 },
    boostDocument: (url) => (HISTORY_PAGES.test(url) ? 0.3 : url.startsWith("docs/reference/") ? 0.6 : 1),
    prefix: (term, position, terms) => term.length > 2 && position === terms.length - 1,
  },
});
index.addAll(SECTIONS);

const input = /** @type {HTMLInputElement} */ (document.getElementById("query"));
const scope = /** @type {HTMLInputElement} */ (document.querySelector("#scope input"));
const parameters = new URLSearchParams(location.search);
input.value = parameters.get("q") ?? "";
scope.checked = parameters.has("maintainers");
input.form?.addEventListener("input", () => {
  const current = new URLSearchParams({ q: input.value, ...(scope.checked && { maintainers: "on" }) });
  history.replaceState(null, "", `?${current}`);
  showResults(input.value, scope.checked);
});
showResults(input.value, scope.checked);

/**
 * @param {string} query
 * @param {boolean} isForMaintainers
 */
function showResults(query, isForMaintainers) {
  const filter = (/** @type {{ id: string }} */ { id }) => MAINTAINER_PAGES.test(id) === isForMaintainers;
  const complete = index.search(query, { filter, tokenize, combineWith: "AND" });
  const results = complete.length > 0 ? complete : index.search(query, { filter, fuzzy: 0.2 });
  const shown = results.slice(0, RESULTS_MAX);
  let count = `Showing ${shown.length} of ${results.length} ${complete.length > 0 ? "" : "partial "}matches.`;
  if (results.length === 0) count = query.trim() ? "No section matches." : "";
  document.getElementById("result-count")?.replaceChildren(count);
  document.getElementById("results")?.replaceChildren(...shown.map(renderResult));
}

/** @param {import("minisearch").SearchResult} result */
function renderResult({ id, page, heading, text, terms }) {
  const link = element("a", page === heading ? page : `${page} › ${heading}`);
  link.setAttribute("href", id);
  return element("li", link, renderExcerpt(text, terms));
}

/**
 * Returns the first passage that has the most different matches, and highlights them.
 * @param {string} text
 * @param {string[]} terms
 */
function renderExcerpt(text, terms) {
  const matches = [...text.matchAll(TOKEN)].filter(([token]) =>
    withParts(token).some((part) => terms.includes(stem(part))),
  );
  const matchesFrom = (/** @type {number} */ start) =>
    matches.filter((match) => match.index >= start && match.index < start + EXCERPT_LENGTH);
  const variety = (/** @type {number} */ start) => new Set(matchesFrom(start).map(([token]) => stem(token))).size;
  const start = matches
    .map((match) => text.lastIndexOf(" ", match.index - EXCERPT_LEAD) + 1)
    .reduce((best, candidate) => (variety(candidate) > variety(best) ? candidate : best), 0);

  const excerpt = element("p", start > 0 ? "… " : "");
  let position = start;
  for (const match of matchesFrom(start)) {
    excerpt.append(text.slice(position, match.index), element("mark", match[0]));
    position = match.index + match[0].length;
  }
  const end = text.indexOf(" ", start + EXCERPT_LENGTH);
  excerpt.append(end < 0 ? text.slice(position) : `${text.slice(position, end)} …`);
  return excerpt;
}

/**
 * @param {string} tag
 * @param {...(Node | string)} children
 */
function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

/**
 * @param {string} text
 * @returns {string[]}
 */
function tokenize(text) {
  return text.match(TOKEN) ?? [];
}

/**
 * Adds the words of a name, so that "queue timeout" finds `apply_queue_timeout`.
 * @param {string} token
 */
function withParts(token) {
  const parts = token.split(/[-_]+/);
  return parts.length > 1 ? [token, ...parts] : parts;
}

/**
 * Returns the term under which a token is indexed, which is empty for a stop word.
 * @param {string} token
 */
function stem(token) {
  const word = token.toLowerCase();
  const term = stems.get(word) ?? (STOP_WORDS.has(word) ? "" : stemmer.stemWord(word));
  stems.set(word, term);
  return SYNONYMS.get(term) ?? term;
}
