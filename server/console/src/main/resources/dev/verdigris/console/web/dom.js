// Typed element constructors, which take the place of JSX so that there is no build step.

import { h } from "preact";

/** @typedef {import("preact").JSX.Element} Element */
/** @typedef {Element | string | number | boolean | null | undefined} Leaf */
/**
 * Excludes other objects, so the type checker proves that data is converted to text first.
 * @typedef {Leaf | Leaf[]} Child
 */

/**
 * Returns a constructor whose first argument is the element's class or its attributes.
 * @template {keyof import("preact").JSX.IntrinsicElements} Name
 * @param {Name} name
 * @returns {(attributes: string | import("preact").JSX.IntrinsicElements[Name] & { "data-label"?: string }, ...children: Child[]) => Element}
 */
function tag(name) {
  return (attributes, ...children) =>
    h(
      /** @type {string} */ (name),
      /** @type {object} */ (typeof attributes === "string" ? { class: attributes || undefined } : attributes),
      ...children,
    );
}

export const a = tag("a");
export const aside = tag("aside");
export const button = tag("button");
export const code = tag("code");
export const dd = tag("dd");
export const div = tag("div");
export const dl = tag("dl");
export const dt = tag("dt");
export const form = tag("form");
export const h1 = tag("h1");
export const h2 = tag("h2");
export const header = tag("header");
export const img = tag("img");
export const input = tag("input");
export const label = tag("label");
export const li = tag("li");
export const main = tag("main");
export const nav = tag("nav");
export const p = tag("p");
export const pre = tag("pre");
export const section = tag("section");
export const span = tag("span");
export const strong = tag("strong");
export const table = tag("table");
export const tbody = tag("tbody");
export const td = tag("td");
export const textarea = tag("textarea");
export const th = tag("th");
export const thead = tag("thead");
export const tr = tag("tr");
export const ul = tag("ul");

/** Outlines on a grid of 24 by 24. */
const ICONS = {
  activity: "M3 12h4l3-8 4 16 3-8h4",
  alert: "M12 4 2.5 20h19zM12 10v4M12 17v.1",
  check: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM8 12.5l3 3 5-6",
  close: "M6 6l12 12M18 6 6 18",
  cluster:
    "M12 3a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5zM5 16a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5zM19 16a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5zM10.7 8 6.3 16M13.3 8l4.4 8M8 18.5h8",
  data: "M4 6c0-4 16-4 16 0S4 10 4 6v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0",
  editor: "M5 7l5 5-5 5M13 17h6",
  exit: "M10 4H5v16h5M10 12h11M17 8l4 4-4 4",
  expand: "M9 6l6 6-6 6",
  keys: "M8 11a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM11.3 12.3 20 4M16 8l3 3",
  lock: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
  moon: "M20 14.5A8.5 8.5 0 0 1 9.5 4 8.5 8.5 0 1 0 20 14.5z",
  overview: "M4 4h7v9H4zM15 4h5v5h-5zM15 13h5v7h-5zM4 17h7v3H4z",
  search: "M11 4a7 7 0 1 0 0 14 7 7 0 0 0 0-14zM16 16l5 5",
  services: "M4 4h16v6H4zM4 14h16v6H4zM8 7v.1M8 17v.1",
  sun: "M12 8a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM12 2v2M12 20v2M2 12h2M20 12h2M5 5l1.5 1.5M17.5 17.5 19 19M5 19l1.5-1.5M17.5 6.5 19 5",
  table: "M4 5h16v14H4zM4 10h16M10 10v9",
  view: "M2 12c5-9 15-9 20 0-5 9-15 9-20 0zM12 10a2 2 0 1 0 0 4 2 2 0 0 0 0-4z",
};

/** @typedef {keyof typeof ICONS} IconName */

/**
 * @param {IconName} name
 * @returns {Element}
 */
export function icon(name) {
  return h("svg", { class: "icon", viewBox: "0 0 24 24", "aria-hidden": true }, h("path", { d: ICONS[name] }));
}
