// The first view of a node with service discovery: what needs attention.

import { keyOf, useCatalog } from "./catalog.js";
import { STATES, TONES, problems, sinceText, usePeers } from "./cluster.js";
import { div, span } from "./dom.js";
import { count, plural } from "./format.js";
import { changesCard, useHistory } from "./history.js";
import { hostLink, useNodeNames } from "./node-names.js";
import { INSTANCE_COLUMNS } from "./services.js";
import { healthOf } from "./status.js";
import { badge, card, compareText, list, liveBadge, pageHeader, pending, stat } from "./widgets.js";

/** @type {import("./widgets.js").Column<import("./cluster.js").Peer & { name?: string }>[]} */
const HOST_COLUMNS = [
  { name: "State", cell: ({ state }) => badge(TONES[state], STATES[state]) },
  { name: "Node", cell: (each) => (each.name ? hostLink(each.name) : each.actor_id) },
  { name: "Address", cell: (each) => span("mono", each.address) },
  { name: "Last change", kind: "wide", cell: sinceText },
];

/** @param {{ status: import("./status.js").StatusHistory }} props */
export function Overview({ status: { data: status } }) {
  const { instances, warning, error, isLoaded } = useCatalog({ onlyFailing: true });
  const peers = usePeers();
  const nameOf = useNodeNames();
  const history = useHistory({});
  const hosts = (peers.data?.members ?? [])
    .filter((each) => each.state !== "alive")
    .map((each) => ({ ...each, name: nameOf(each.actor_id) }))
    .sort((a, b) => compareText(a.name ?? "", b.name ?? ""));
  const down = hosts.filter((each) => each.state === "down").length;
  /** @type {(name: string, tone: "critical" | "warning") => import("./dom.js").Child} */
  const tile = (name, tone) => {
    const found = instances.filter((each) => each.status === tone);
    const services = new Set(found.map((each) => each.service)).size;
    return isLoaded && stat(name, count(services), plural(found.length, "instance"), services > 0 ? tone : "neutral");
  };
  return div(
    "stack",
    pageHeader(
      "Overview",
      `What needs attention, as ${(status && nameOf(status.actor_id)) ?? "this node"} sees it`,
      isLoaded && liveBadge(!!error),
    ),
    div(
      "stats",
      tile("Services with critical instances", "critical"),
      tile("Services with warnings", "warning"),
      peers.data &&
        stat(
          "Hosts down",
          count(down),
          `of ${count(peers.data.members.length + 1)}`,
          down > 0 ? "critical" : "neutral",
        ),
      status &&
        stat(
          "Problems of this node",
          count(status.problems.length),
          healthOf(status)[1],
          status.problems.length > 0 ? healthOf(status)[0] : "neutral",
        ),
    ),
    warning,
    problems(status?.problems ?? [], []),
    (hosts.length > 0 || (!peers.data && !!peers.error)) &&
      card(
        "Down and suspected hosts",
        null,
        peers.data ? list(HOST_COLUMNS, hosts, (each) => each.actor_id) : pending(peers.error),
      ),
    (!isLoaded || instances.length > 0) &&
      card(
        "Failing instances",
        null,
        isLoaded ? list(INSTANCE_COLUMNS, instances, (each) => keyOf(each.node, each.id)) : pending(error),
      ),
    changesCard(history),
  );
}
