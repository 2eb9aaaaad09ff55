// The names and releases of nodes, which exist only with service discovery.

import { useMemo } from "preact/hooks";
import { a } from "./dom.js";
import { parsePairs } from "./format.js";
import { href } from "./hooks.js";
import { existingRows, useQuery } from "./rows.js";

/** @type {import("./rows.js").Query} */
const NODES = { sql: "SELECT actor, name, meta FROM discovery_nodes", isLive: true, rowsMax: 100_000 };

/**
 * Returns a lookup by actor ID. It finds nothing if the user may not read the catalog.
 * @returns {(actorId: string) => { name: string, release: string } | undefined}
 */
export function useNodes() {
  const { result } = useQuery(NODES);
  return useMemo(() => {
    const nodes = new Map(
      existingRows(result).map(({ values: [actor, name, meta] }) => [
        actor,
        { name: String(name), release: releaseOf(String(meta)) },
      ]),
    );
    return (actorId) => nodes.get(actorId.replaceAll("-", ""));
  }, [result]);
}

/** @returns {(actorId: string) => string | undefined} */
export function useNodeNames() {
  const nodeOf = useNodes();
  return (actorId) => nodeOf(actorId)?.name;
}

/** @param {string} meta the column of `discovery_nodes` */
export function releaseOf(meta) {
  return new Map(parsePairs(meta)).get("verdigris-release") ?? "0.5.0 or earlier";
}

/** @param {string} name */
export function hostLink(name) {
  return a({ href: href("cluster", name) }, name);
}
