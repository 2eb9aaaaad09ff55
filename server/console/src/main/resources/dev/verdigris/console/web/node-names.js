// The names of nodes, which exist only with service discovery.

import { useMemo } from "preact/hooks";
import { existingRows, useQuery } from "./rows.js";

/** @type {import("./rows.js").Query} */
const NAMES = { sql: "SELECT actor, name FROM discovery_nodes", isLive: true, rowsMax: 100_000 };

/**
 * Returns a lookup by actor ID. It finds nothing if the user may not read the catalog.
 * @returns {(actorId: string) => string | undefined}
 */
export function useNodeNames() {
  const { result } = useQuery(NAMES);
  return useMemo(() => {
    const names = new Map(existingRows(result).map(({ values: [actor, name] }) => [actor, String(name)]));
    return (actorId) => names.get(actorId.replaceAll("-", ""));
  }, [result]);
}
