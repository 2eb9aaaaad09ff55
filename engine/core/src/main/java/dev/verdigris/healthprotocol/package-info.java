/// Spreads the health of service instances without the database, and decides which instances stay in
/// the answers while their owner is unreachable.
///
/// Start with [HealthProtocol]. [Gossip] replicates one in-memory log per node, [OwnerMonitor] judges
/// instances from those logs and the membership, [PeerProber] runs this node's share of the probes,
/// and [LocalProber] tests what only this node cannot reach. The classes are deterministic, perform no
/// I/O, and belong to one thread. [OwnerMonitor], [Outage] and [PeerProber] have the transition tables of
/// an owner, an instance and a finding. See `docs/design/health.md`.
@NullMarked
package dev.verdigris.healthprotocol;

import org.jspecify.annotations.NullMarked;
