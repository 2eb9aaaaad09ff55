// The page of one node of the catalog.

import { h } from "preact";
import { useMemo } from "preact/hooks";
import { useCatalog } from "./catalog.js";
import { STATES, TONES, sinceText, usePeers } from "./cluster.js";
import { div } from "./dom.js";
import { count, display, literal, parsePairs, plural } from "./format.js";
import { changesCard, useHistory } from "./history.js";
import { releaseOf } from "./node-names.js";
import { existingRows, useQuery } from "./rows.js";
import { Catalog } from "./services.js";
import { chip, empty, pageHeader, pending, stat } from "./widgets.js";

/** @param {{ name: string, status: import("./status.js").StatusHistory }} props `name` must not change */
export function HostView({ name, status }) {
  const sql = `SELECT actor, address, datacenter, meta FROM discovery_nodes WHERE name = ${literal(name)}`;
  const node = useQuery(useMemo(() => ({ sql, isLive: true, rowsMax: 2 }), [sql]));
  const { instances, checks, warning, error, isLoaded } = useCatalog({ node: name });
  const history = useHistory({ node: name });
  const peers = usePeers();
  const [row] = existingRows(node.result);
  if (!row || !isLoaded) {
    const state = node.result && !row ? empty("search", "The catalog has no such host") : pending(node.error ?? error);
    return div("stack", pageHeader(name, "Host"), div("card", state), changesCard(history));
  }
  const [actor, address, datacenter, meta = ""] = row.values.map(display);
  /** @param {{ actor_id: string } | undefined} member */
  const isOwner = (member) => member?.actor_id.replaceAll("-", "") === actor;
  const peer = peers.data?.members.find(isOwner);
  const state = isOwner(status.data) ? "alive" : peer?.state;
  const failing = instances.filter((each) => each.status !== "passing").length;
  const pairs = parsePairs(meta).filter(([key]) => !key.startsWith("verdigris-"));
  return div(
    "stack",
    pageHeader(
      name,
      `${address} in ${datacenter}`,
      pairs.map((pair) => chip(pair.join("="))),
    ),
    div(
      "stats",
      actor
        ? [
            stat(
              "State",
              state ? STATES[state] : "Unknown",
              (peer && sinceText(peer)) || "As this node sees it",
              state && TONES[state],
            ),
            stat("Release", releaseOf(meta), "Of Verdigris"),
          ]
        : stat("State", "External", "No agent runs on it"),
      stat(
        "Failing",
        count(failing),
        `of ${plural(instances.length, "instance")}`,
        failing > 0 ? "critical" : "neutral",
      ),
    ),
    warning,
    h(Catalog, { title: "Services", instances, checks }),
    changesCard(history),
  );
}
