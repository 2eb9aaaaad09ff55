/// Spreads the health of service instances without the database, and decides which instances stay in
/// the answers while their owner is unreachable.
///
/// Start with [HealthProtocol]. [Gossip] replicates one in-memory log per node, and [OwnerMonitor] tracks
/// each owner from those logs and the membership. [EvidenceCollector] turns that into [HostEvidence], which
/// [VerdictPolicy] judges. [PeerProber] runs this node's share of the probes,
/// and [LocalProber] tests what only this node cannot reach. The classes are deterministic, perform no
/// I/O, and belong to one thread. [OwnerMonitor], [Outage] and [PeerProber] have the transition tables of
/// an owner, an instance and a finding. See `docs/design/health.md`.
@NullMarked
package dev.verdigris.healthprotocol;

import org.jspecify.annotations.NullMarked;
