package dev.verdigris.sync;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Tracks how far each peer is behind this node, based on the state that it sent in the last
/// outgoing sync. Not thread-safe.
public final class PeerLag {
  static final int PEERS_MAX = 1 << 14;

  private static final Duration REPORT_TTL = Duration.ofDays(2);

  private final CachedSyncState localState;

  /// Ordered by the time of the last report. The oldest is evicted at the limit or after [#REPORT_TTL].
  private final LinkedHashMap<ActorId, Report> peers = new LinkedHashMap<>();

  /// @param since when the peer's current period of lag was first observed or, if it is not behind,
  ///     the time of its report
  private record Report(long versions, Moment since, Moment at) {
    Behind behindAt(Moment now) {
      return new Behind(versions, versions == 0 ? Duration.ZERO : now.since(since), now.since(at));
    }
  }

  /// @param versions the number of versions that were complete on this node but not on the peer
  /// @param age how long the peer has been continuously behind; zero if it was not behind
  /// @param reportAge the time since the peer sent its state
  public record Behind(long versions, Duration age, Duration reportAge) {}

  public PeerLag(CachedSyncState localState) {
    this.localState = localState;
  }

  /// Records a peer's state that differs from the local one.
  ///
  /// @param groups those of which `remote` has all actors; the others were equal
  public void onPeerState(ActorId peer, SyncState remote, List<ActorGroup> groups, Moment now) {
    long versions =
        groups.stream()
            .flatMap(localState.records()::stream)
            .mapToLong(
                local ->
                    missing(
                        local.versions(),
                        remote.actors().getOrDefault(local.actor(), ActorVersions.EMPTY)))
            .sum();
    record(peer, versions, now);
  }

  private static long missing(ActorVersions local, ActorVersions remote) {
    if (local.isComplete() && remote.isComplete()) {
      return Math.max(0, local.head().value() - remote.head().value());
    }
    RangeSet missing = local.completeVersions().minus(remote.completeVersions());
    return missing.count();
  }

  /// Records that a peer's state equals the local one.
  public void onEqualState(ActorId peer, Moment now) {
    record(peer, 0, now);
  }

  private void record(ActorId peer, long versions, Moment now) {
    Report before = peers.remove(peer);
    Moment since = before == null || before.versions() == 0 || versions == 0 ? now : before.since();
    peers.put(peer, new Report(versions, since, now));
    while (peers.size() > PEERS_MAX
        || now.since(peers.firstEntry().getValue().at()).compareTo(REPORT_TTL) > 0) {
      peers.pollFirstEntry();
    }
  }

  /// Returns the lag of each peer that this node has synced with.
  public Map<ActorId, Behind> all(Moment now) {
    var all = new LinkedHashMap<ActorId, Behind>();
    peers.forEach((peer, report) -> all.put(peer, report.behindAt(now)));
    return all;
  }
}
