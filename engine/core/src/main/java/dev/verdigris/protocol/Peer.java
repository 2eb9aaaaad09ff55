package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Another active member of this node's cluster, to which messages can be sent.
///
/// @param rttMin the minimum recent round-trip time; null if none was measured
/// @param ring the distance class, from 0 (nearest) to 5, which changes less often than `rttMin`;
///     null if no round trip was measured
/// @param zone the peer's latency zone; see [MemberUpdate#zone]
/// @param suspected whether the peer is under a suspicion that it has not yet refuted
public record Peer(
    ActorId actor,
    NodeAddress address,
    @Nullable Duration rttMin,
    @Nullable Integer ring,
    int zone,
    boolean suspected) {
  /// Creates a peer for which only the round-trip time is known.
  public Peer(ActorId actor, NodeAddress address, @Nullable Duration rttMin) {
    this(actor, address, rttMin, null, 0, false);
  }

  public Peer(
      ActorId actor, NodeAddress address, @Nullable Duration rttMin, @Nullable Integer ring) {
    this(actor, address, rttMin, ring, 0, false);
  }
}
