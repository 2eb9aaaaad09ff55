package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// How far peers are behind us, as of what each told us last when we opened a sync with it. Not
/// thread-safe: the caller owns it.
public final class PeerLag {
  static final int PEERS_MAX = 1 << 14;

  private final CachedSyncState held;

  /// Who told something last is last; beyond the limit the first is forgotten.
  private final Map<ActorId, Told> peers = new LinkedHashMap<>();

  /// @param since when it was seen to lack something without having had all in between; for a
  ///     peer that lacks nothing, when it said so
  private record Told(long versions, Moment since, Moment at) {}

  /// @param versions that we held whole and the peer did not
  /// @param age for how long it has been seen behind without a pause; zero if it lacked nothing
  /// @param told how long ago it said what it holds
  public record Behind(long versions, Duration age, Duration told) {}

  public PeerLag(CachedSyncState held) {
    this.held = held;
  }

  /// A peer told what it holds, in a state that differs from ours.
  public void told(ActorId peer, SyncState theirs, Moment now) {
    long versions = 0;
    for (Map.Entry<ActorId, ActorVersions> ours : held.state().books().entrySet()) {
      ActorVersions there = theirs.books().getOrDefault(ours.getKey(), ActorVersions.EMPTY);
      versions += missing(ours.getValue(), there);
    }
    note(peer, versions, now);
  }

  private static long missing(ActorVersions ours, ActorVersions theirs) {
    if (ours.isComplete() && theirs.isComplete()) {
      return Math.max(0, ours.head().value() - theirs.head().value());
    }
    RangeSet missing = ours.held().minus(theirs.held());
    return missing.count();
  }

  /// A peer holds what we hold.
  public void equal(ActorId peer, Moment now) {
    note(peer, 0, now);
  }

  private void note(ActorId peer, long versions, Moment now) {
    Told before = peers.remove(peer);
    Moment since = before == null || before.versions() == 0 || versions == 0 ? now : before.since();
    peers.put(peer, new Told(versions, since, now));
    if (peers.size() > PEERS_MAX) {
      peers.remove(peers.keySet().iterator().next());
    }
  }

  /// Empty if we have asked it nothing yet.
  public Optional<Behind> of(ActorId peer, Moment now) {
    return Optional.ofNullable(peers.get(peer))
        .map(
            as ->
                new Behind(
                    as.versions(),
                    as.versions() == 0 ? Duration.ZERO : now.since(as.since()),
                    now.since(as.at())));
  }
}
