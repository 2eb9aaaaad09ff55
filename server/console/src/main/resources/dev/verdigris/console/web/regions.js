// The regions and this region's gateways, as the bridge has recorded them. A cluster without gateways shows nothing.

import { div, span, strong } from "./dom.js";
import { capitalize, dateTime, display, duration, truncate } from "./format.js";
import { existingRows, useQuery } from "./rows.js";
import { badge, card, chip, list, liveBadge, notice } from "./widgets.js";

/** @typedef {"good" | "warning" | "critical" | "neutral"} Tone */
/** @typedef {{ name: string, status: string, since: number, rttMs: number | null, isOwn: boolean }} Region */
/** @typedef {{ id: number, name: string, region: string, state: string, bridges: string }} Gateway */

const CHARS_MAX = 300;

/** One query for both tables, because a browser allows few connections to a host. */
const QUERY = {
  sql: `SELECT 'region', region, status, since, rtt_ms, '' FROM bridge_regions
    UNION ALL SELECT 'gateway', name, state, region, node, bridges FROM bridge_gateways`,
  isLive: true,
  rowsMax: 10_000,
};

/** @type {Record<string, [Tone, string]>} */
const STATUSES = {
  current: ["good", "Its data is up to date"],
  held: ["warning", "A breaker holds changes back; changes of health still arrive"],
  stale: ["critical", "None of its gateways is bridging"],
  unreachable: ["critical", "None of its gateways responds"],
  unknown: ["critical", "No gateway of this region is active"],
};

/** @type {Record<string, Tone>} */
const TONES = {
  active: "good",
  flowing: "good",
  standby: "warning",
  waiting: "warning",
  paused: "warning",
  stopped: "neutral",
};

/** @type {import("./widgets.js").Column<Region>[]} */
const REGION_COLUMNS = [
  {
    name: "Region",
    sortKey: (each) => each.name,
    cell: (each) => div("inline", strong("", each.name), each.isOwn && chip("this region")),
  },
  {
    name: "Data",
    sortKey: (each) => each.status,
    cell: ({ status }) => badge(STATUSES[status]?.[0] ?? "neutral", capitalize(status)),
  },
  { name: "Meaning", kind: "wide", cell: ({ status }) => STATUSES[status]?.[1] ?? "" },
  {
    name: "Since",
    sortKey: (each) => each.since,
    cell: ({ since }) => span("muted", since > 0 ? dateTime(since) : "–"),
  },
  {
    name: "Round trip",
    kind: "number",
    help: "Between the gateways of the two regions",
    sortKey: (each) => each.rttMs ?? Infinity,
    cell: ({ rttMs, isOwn }) => (rttMs === null || isOwn ? span("muted", "–") : duration(rttMs)),
  },
];

/** @type {import("./widgets.js").Column<Gateway>[]} */
const GATEWAY_COLUMNS = [
  { name: "Gateway", sortKey: (each) => each.name, cell: (each) => strong("", each.name) },
  {
    name: "State",
    sortKey: (each) => each.state,
    cell: ({ state }) => badge(TONES[state] ?? "critical", capitalize(state)),
  },
  { name: "Bridges", kind: "wide", cell: (each) => bridges(each.bridges) },
];

/** @param {string} json an object with the `status` and `reason` of each bridge */
function bridges(json) {
  try {
    return Object.entries(JSON.parse(json)).map(([name, { status, reason }]) =>
      div(
        "inline",
        span("mono", truncate(name, CHARS_MAX)),
        badge(TONES[status] ?? "critical", capitalize(truncate(String(status), CHARS_MAX))),
        reason && span("", capitalize(truncate(String(reason), CHARS_MAX))),
      ),
    );
  } catch {
    return span("muted", "–"); // Any client with the write role can store other text.
  }
}

/** @param {{ members: { actor_id: string, state: string }[] }} props the members of this cluster */
export function Regions({ members }) {
  const { result, error } = useQuery(QUERY);
  const rows = existingRows(result);
  if (rows.length === 0) return null;
  const text = (/** @type {import("./api.js").Value | undefined} */ value) => truncate(display(value), CHARS_MAX);
  const alive = new Set(members.flatMap((each) => (each.state === "down" ? [] : each.actor_id.replaceAll("-", ""))));

  // A gateway whose host has failed cannot update its own row, nor those of the regions.
  const gateways = rows
    .filter(({ values: [kind] }) => kind === "gateway")
    .map(({ id, values: [, name, state, region, node, json] }) => {
      const isAlive = alive.has(text(node));
      return {
        id,
        name: text(name),
        region: text(region),
        state: isAlive ? text(state) : "down",
        bridges: isAlive ? display(json) : "",
      };
    });
  const isBridging = gateways.some((each) => each.state === "active");
  const regions = rows
    .filter(({ values: [kind] }) => kind === "region")
    .map(({ values: [, name, status, since, rtt] }) => ({
      name: text(name),
      status: isBridging ? text(status) : "unknown",
      since: isBridging && typeof since === "number" ? since : 0,
      rttMs: typeof rtt === "number" ? rtt : null,
      isOwn: gateways.some((each) => each.region === name && each.state !== "conflict"),
    }))
    .sort((a, b) => Number(a.status === "current") - Number(b.status === "current") || a.name.localeCompare(b.name));
  return [
    regions.some((each) => each.status === "held") &&
      notice("warning", span("", "A breaker is paused. Run verdigris bridge status on a gateway to see its changes.")),
    regions.length > 0 &&
      card(
        "Regions",
        liveBadge(!!error),
        list(REGION_COLUMNS, regions, (each) => each.name),
      ),
    gateways.length > 0 &&
      card(
        "Gateways",
        null,
        list(GATEWAY_COLUMNS, gateways, (each) => each.id),
      ),
  ];
}
