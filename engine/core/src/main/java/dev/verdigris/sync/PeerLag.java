package dev.verdigris.sync;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Tracks how far each peer is behind this node, based on the state that it sent in the last
/// outgoing sync. Not thread-safe.
public final class PeerLag {
  static final int PEERS_MAX = 1 << 14;

  private static final int WATCHED_ACTORS_MAX = 8;
  private static final Duration REPORT_TTL = Duration.ofDays(2);

  private final CachedSyncState localState;

  /// Ordered by the time of the last report. The oldest is evicted at the limit or after [#REPORT_TTL].
  private final LinkedHashMap<ActorId, Report> peers = new LinkedHashMap<>();

  /// @param since when the peer was first seen to lack `oldest` or, if it is not behind, the time of its report
  /// @param oldest the last version that it then lacked, for some actors
  private record Report(long versions, Moment since, Map<ActorId, Long> oldest, Moment at) {
    Behind behindAt(Moment now) {
      return new Behind(versions, versions == 0 ? Duration.ZERO : at.since(since), now.since(at));
    }
  }

  /// @param versions the number of versions that were complete on this node but not on the peer
  /// @param age the time between the first and the last state that lacked the same versions, or their effect
  /// @param reportAge the time since the peer sent its state
  public record Behind(long versions, Duration age, Duration reportAge) {}

  public PeerLag(CachedSyncState localState) {
    this.localState = localState;
  }

  /// Records a peer's state that differs from the local one.
  ///
  /// @param awaited includes the versions that the peer has stored, but may not show yet
  /// @param groups those of which `remote` has all actors; the others were equal
  public void onPeerState(
      ActorId peer, SyncState remote, Dependencies awaited, List<ActorGroup> groups, Moment now) {
    Report before = peers.get(peer);
    boolean lacksOldest = false;
    long versions = 0;
    var latest = new TreeMap<ActorId, Long>();
    for (ActorRecord local : groups.stream().flatMap(localState.records()::stream).toList()) {
      RangeSet missing =
          missing(
              local.versions(), remote.actors().getOrDefault(local.actor(), ActorVersions.EMPTY));
      if (!missing.isEmpty()) {
        versions += missing.count();
        lacksOldest |=
            before != null
                && missing.plus(awaited.get(local.actor())).ranges().getFirst().first()
                    <= before.oldest().getOrDefault(local.actor(), 0L);
        if (latest.size() < WATCHED_ACTORS_MAX) {
          latest.put(local.actor(), missing.ranges().getLast().last());
        }
      }
    }
    record(
        peer,
        before != null && lacksOldest
            ? new Report(versions, before.since(), before.oldest(), now)
            : new Report(versions, now, latest, now));
  }

  private static RangeSet missing(ActorVersions local, ActorVersions remote) {
    return local.completeVersions().minus(remote.completeVersions());
  }

  /// Records that a peer's state equals the local one.
  public void onEqualState(ActorId peer, Moment now) {
    record(peer, new Report(0, now, Collections.emptyMap(), now));
  }

  private void record(ActorId peer, Report report) {
    Moment now = report.at();
    peers.putLast(peer, report);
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
