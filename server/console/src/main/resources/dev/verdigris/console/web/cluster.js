// The cluster view: health, charts and members.

import { h } from "preact";
import { useState } from "preact/hooks";
import { Chart } from "./chart.js";
import { code, div, li, p, span, strong, ul } from "./dom.js";
import { bytes, capitalize, count, dateTime, duration, matches, plural, short } from "./format.js";
import { usePolled } from "./hooks.js";
import { hostLink, useNodes } from "./node-names.js";
import { Regions } from "./regions.js";
import { healthOf } from "./status.js";
import {
  badge,
  card,
  chip,
  compareText,
  empty,
  list,
  pageHeader,
  pending,
  searchField,
  segmented,
  stat,
} from "./widgets.js";

/** @typedef {import("./status.js").Status} Status */
/** @typedef {"alive" | "suspect" | "down"} State */
/**
 * @typedef {object} Peer
 * @property {string} actor_id
 * @property {string} address
 * @property {State} state
 * @property {{ state: string, since: number } | null} [host] its state in the view of hosts, unless that is `alive`
 * @property {number | null} rtt_ms
 * @property {number} head
 * @property {number} missing_versions
 * @property {number | null} behind_versions
 * @property {number | null} report_age_ms
 */
/** @typedef {{ address: string, reason: string, ms: number }} Unreachable */
/** @typedef {Peer & { name: string, release?: string, hasPage: boolean, isLocal?: boolean }} Member */

const POLL_PAUSE_MS = 2000;
const UNREACHABLE_SHOWN_MAX = 5;

/** A cluster of at least this size also gets an overview with one marker per member. */
const OVERVIEW_MEMBERS_MIN = 20;

export const TONES = /** @type {const} */ ({ down: "critical", suspect: "warning", alive: "good" });
export const STATES = { down: "Down", suspect: "Suspected", alive: "Alive" };
const RANKS = { down: 0, suspect: 1, alive: 2 };

/** @type {import("./chart.js").ChartSpec} */
const WRITE_RATE = {
  title: "Write rate",
  series: [
    ["local", "This node"],
    ["remote", "Other nodes"],
  ],
  format: (value) => `${short(value)}/s`,
  emptyText: "Collecting the first samples…",
};

/** @type {import("./chart.js").ChartSpec} */
const DELAY = {
  title: "Propagation delay",
  series: [
    ["median", "Median"],
    ["p99", "99th percentile"],
  ],
  format: duration,
  emptyText: "Waiting for a write from another node",
};

/**
 * A host can still respond while its agent is down, so the text has the host's state if that differs.
 * @param {Peer} member
 */
export function sinceText({ state, host }) {
  return host ? `${host.state === state ? "Since" : `Host ${host.state} since`} ${dateTime(host.since)}` : "";
}

const unknown = () => span("muted", "–");

/** @type {import("./widgets.js").Column<Member>[]} */
const COLUMNS = [
  {
    name: "Node",
    sortKey: (member) => member.name,
    cell: (member) =>
      div(
        "toolbar",
        strong("", member.hasPage ? hostLink(member.name) : member.name),
        member.isLocal && chip("this node"),
      ),
  },
  {
    name: "State",
    sortKey: (member) => RANKS[member.state],
    cell: (member) => [badge(TONES[member.state], STATES[member.state]), div("small muted", sinceText(member))],
  },
  { name: "Release", sortKey: (member) => member.release ?? "", cell: (member) => member.release ?? unknown() },
  { name: "Address", sortKey: (member) => member.address, cell: (member) => span("mono", member.address) },
  { name: "Actor ID", cell: (member) => span("mono muted", member.actor_id) },
  {
    name: "Transactions",
    kind: "number",
    help: "The number of the member's latest transaction that this node knows of",
    sortKey: (member) => member.head,
    cell: (member) => [
      count(member.head),
      member.missing_versions > 0 && span("small warning", ` (${count(member.missing_versions)} missing)`),
    ],
  },
  {
    name: "Lag",
    kind: "number",
    help: "The versions of this node that the member lacked at their last sync, and when that was",
    sortKey: (member) => member.behind_versions ?? -1,
    cell: ({ behind_versions: versions, report_age_ms: ms }) => {
      if (versions === null || ms === null) return unknown();
      return versions === 0
        ? "In sync"
        : [plural(versions, "version"), span("small muted", ` ${duration(Math.ceil(ms / 1000) * 1000)} ago`)];
    },
  },
  {
    name: "Round trip",
    kind: "number",
    help: "The median of the latest probes",
    sortKey: (member) => member.rtt_ms ?? -1,
    cell: (member) => (member.rtt_ms === null || member.state === "down" ? unknown() : duration(member.rtt_ms)),
  },
];

/** @returns {import("./hooks.js").Polled<{ members: Peer[], unreachable: Unreachable[] }>} */
export function usePeers() {
  return usePolled("members", POLL_PAUSE_MS);
}

/** @param {{ status: import("./status.js").StatusHistory, session: import("./api.js").Session }} props */
export function ClusterView({ status: { data: status, error, samples }, session }) {
  const peers = usePeers();
  const nodeOf = useNodes();
  if (!status)
    return div("stack", pageHeader("Cluster", "Members, health and replication"), div("card", pending(error)));

  /** @param {{ actor_id: string }} member */
  const describe = ({ actor_id: actor }) => ({ name: actor.slice(0, 8), hasPage: !!nodeOf(actor), ...nodeOf(actor) });
  /** @type {Member[] | undefined} */
  const members = peers.data && [
    { ...localMember(status), ...describe(status), release: session.version },
    ...peers.data.members.map((peer) => ({ ...peer, ...describe(peer) })),
  ];
  return div(
    "stack",
    pageHeader(
      "Cluster",
      `Members, health and replication, as ${nodeOf(status.actor_id)?.name ?? status.address} sees them`,
    ),
    stats(status, peers.data?.members ?? []),
    problems(status.problems, peers.data?.unreachable ?? []),
    div("columns", h(Chart, { spec: WRITE_RATE, samples }), h(Chart, { spec: DELAY, samples })),
    members && h(Regions, { members }),
    members ? h(Members, { members }) : card("Members", null, pending(peers.error)),
  );
}

/** @param {Status} status */
function localMember({ actor_id, address, local_versions: head }) {
  const state = /** @type {State} */ ("alive");
  return {
    actor_id,
    address,
    state,
    head,
    isLocal: true,
    rtt_ms: null,
    missing_versions: 0,
    behind_versions: null,
    report_age_ms: null,
  };
}

/**
 * @param {Status} status
 * @param {Peer[]} peers
 */
function stats(status, peers) {
  const [tone, health] = healthOf(status);
  const { alive, suspect, down, missing_versions: missing, missing_ms: missingMs } = status;
  const times = peers.flatMap((peer) => (peer.state === "down" ? [] : (peer.rtt_ms ?? []))).sort((a, b) => a - b);
  const median = times[(times.length - 1) >> 1];
  const isBehind = missing > 0 && missingMs >= 1000; // Shorter gaps are reordered broadcasts.
  return div(
    "stats",
    stat(
      "Health of this node",
      health,
      status.problems.length > 0 ? plural(status.problems.length, "problem") : "No problems",
      tone,
    ),
    stat(
      "Members",
      `${count(alive)} alive`,
      `${count(suspect)} suspected, ${count(down)} down`,
      suspect + down > 0 ? "warning" : "neutral",
    ),
    isBehind
      ? stat("Lag", duration(missingMs), `${plural(missing, "version")} missing`, "warning")
      : stat("Lag", "In sync", "No version is overdue"),
    median === undefined
      ? stat("Round trip", "–", "No peer measured")
      : stat("Round trip", duration(median), `Median; the slowest is ${duration(times.at(-1) ?? median)}`),
    stat("Disk", bytes(status.disk_free_bytes), "Free for the database"),
  );
}

/**
 * @param {import("./status.js").Problem[]} current
 * @param {Unreachable[]} unreachable
 */
export function problems(current, unreachable) {
  const omitted = unreachable.length - UNREACHABLE_SHOWN_MAX;
  const items = [
    ...current.map(({ critical, code: name, message, since }) =>
      li(
        "",
        critical ? badge("critical", "Critical") : badge("warning", "Warning"),
        p("", capitalize(message), " ", code("", name)),
        span("muted", `since ${dateTime(since)}`),
      ),
    ),
    ...unreachable
      .slice(0, UNREACHABLE_SHOWN_MAX)
      .map(({ address, reason, ms }) =>
        li(
          "",
          badge("warning", "Unreachable"),
          p("", span("mono", address), `: ${reason}`),
          span("muted", `for ${duration(ms)}`),
        ),
      ),
    omitted > 0 && li("", span(""), p("muted", plural(omitted, "more unreachable peer"))),
  ];
  const title = current.length > 0 ? "Problems" : "Unreachable peers";
  return items.some(Boolean) && card(title, null, ul("problems", items));
}

/** @param {{ members: Member[] }} props */
function Members({ members }) {
  const [filter, setFilter] = useState("");
  const [state, setState] = useState(/** @type {State | ""} */ (""));
  const byName = members.toSorted((a, b) => compareText(a.name, b.name));
  const shown = byName
    .filter(
      (member) =>
        (!state || member.state === state) &&
        matches(filter, member.name, member.address, member.actor_id, member.release ?? ""),
    )
    .sort((a, b) => RANKS[a.state] - RANKS[b.state]);
  return card(
    "Members",
    [
      segmented(
        "State",
        [
          ["", "All"],
          ["alive", STATES.alive],
          ["suspect", STATES.suspect],
          ["down", STATES.down],
        ],
        state,
        setState,
      ),
      searchField("Filter members", filter, setFilter),
    ],
    members.length >= OVERVIEW_MEMBERS_MIN &&
      div(
        { class: "overview", "aria-hidden": true },
        byName.map(({ name, state: own }) => span({ class: `marker ${TONES[own]}`, title: `${name}: ${STATES[own]}` })),
      ),
    shown.length > 0
      ? list(COLUMNS, shown, (member) => member.actor_id, state + filter)
      : empty("search", "No matching members", "Change the filter to see others."),
  );
}
