// Converts numbers, times and SQL values to text.

/** @typedef {import("./api.js").Value} Value */

const INTEGER = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });

/** @param {number} value */
export function count(value) {
  return INTEGER.format(value);
}

/** @param {number} value */
export function short(value) {
  return SHORT.format(value);
}

/**
 * @param {number} value
 * @param {string} one
 * @param {string} many
 */
export function plural(value, one, many = `${one}s`) {
  return `${count(value)} ${value === 1 ? one : many}`;
}

/** @param {number} ms */
export function duration(ms) {
  if (ms < 1000) return `${short(Math.round(ms * 100) / 100)} ms`;
  if (ms < 120_000) return `${short(ms / 1000)} s`;
  if (ms < 7_200_000) return `${count(ms / 60_000)} min`;
  if (ms < 172_800_000) return `${count(ms / 3_600_000)} h`;
  return `${count(ms / 86_400_000)} days`;
}

/** @param {number} value */
export function bytes(value) {
  const exponent = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${short(value / 1024 ** exponent)} ${["B", "KiB", "MiB", "GiB", "TiB"][exponent]}`;
}

/**
 * Formats a point in time in the browser's time zone, as in 2026-01-31 14:05:09.
 * @param {string | number} time RFC 3339 text, or Unix milliseconds
 */
export function dateTime(time) {
  return new Date(time).toLocaleString("sv-SE");
}

/** @param {string} text */
export function capitalize(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/**
 * @param {string} text
 * @param {number} charsMax
 */
export function truncate(text, charsMax) {
  return text.length > charsMax ? `${text.slice(0, charsMax)}…` : text;
}

/** @param {Value | undefined} value */
export function typeOf(value) {
  if (value === null || value === undefined) return "null";
  if (typeof value === "string") return "text";
  return typeof value === "object" && "$blob" in value ? "blob" : "number";
}

/** @param {Value | undefined} value */
export function display(value) {
  if (value === null || value === undefined) return "NULL";
  if (typeof value !== "object") return String(value);
  if ("$int" in value) return value.$int;
  if ("$real" in value) return value.$real;
  const hex = Array.from(atob(value.$blob), (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0"));
  return `x'${hex.join("")}'`;
}

/** @param {Value | undefined} value */
export function literal(value) {
  return typeof value === "string" ? `'${value.replaceAll("'", "''")}'` : display(value);
}

/**
 * Reads metadata. Users can write the catalog with SQL, so the text may be anything.
 * @param {string} json
 * @returns {[key: string, value: string][]}
 */
export function parsePairs(json) {
  try {
    return Object.entries(JSON.parse(json)).filter(([, value]) => typeof value === "string");
  } catch {
    return [];
  }
}

/** @param {string} name */
export function identifier(name) {
  return `"${name.replaceAll('"', '""')}"`;
}

/**
 * Returns whether every word of a filter occurs in one of the texts, ignoring case.
 * @param {string} filter
 * @param {string[]} texts
 */
export function matches(filter, ...texts) {
  if (!filter) return true;
  const all = texts.join("\n").toLowerCase();
  return filter
    .toLowerCase()
    .split(/\s+/)
    .every((word) => all.includes(word));
}
