package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.SyncState;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Truncates the local sync state so that it fits in one message.
///
/// Advertising less is always safe, because peers request only what is advertised. If an actor has
/// too many gaps or partial versions, its head is lowered to below the first that does not fit; the
/// head rises again as the lower gaps are filled. Actors are listed in circular order starting with
/// the local one, so different nodes omit different actors and none omits itself.
final class AdvertisedSyncState {
  static final int ACTORS_MAX = 1 << 16;

  /// The limit for all actors combined.
  static final int PARTIALS_MAX = 1 << 16;

  /// The limit on ranges in the gaps and partial versions of all actors combined. At about 18 bytes
  /// for the largest range, a state at all three limits uses 13 MiB of the 16 MiB message limit.
  static final int RANGES_MAX = 1 << 19;

  private final SortedMap<ActorId, ActorVersions> advertised = new TreeMap<>();
  private int actorsLeft;
  private int partialsLeft;
  private int rangesLeft;

  private AdvertisedSyncState(int actorsMax, int partialsMax, int rangesMax) {
    actorsLeft = actorsMax;
    partialsLeft = partialsMax;
    rangesLeft = rangesMax;
  }

  static SyncState of(SyncState stored, ActorId self) {
    return of(stored, self, ACTORS_MAX, PARTIALS_MAX, RANGES_MAX);
  }

  static SyncState of(
      SyncState stored, ActorId self, int actorsMax, int partialsMax, int rangesMax) {
    var builder = new AdvertisedSyncState(actorsMax, partialsMax, rangesMax);
    for (boolean isTail : List.of(true, false)) {
      stored
          .actors()
          .forEach((actor, versions) -> {
            if ((actor.compareTo(self) >= 0) == isTail) {
              builder.add(actor, versions);
            }
          });
    }
    return new SyncState(builder.advertised);
  }

  private void add(ActorId actor, ActorVersions stored) {
    if (actorsLeft == 0) {
      return;
    }
    ActorVersions actorVersions = truncate(headThatFits(stored), stored);
    if (actorVersions.head().value() == 0) {
      return;
    }
    actorsLeft--;
    partialsLeft -= actorVersions.partials().size();
    rangesLeft -= actorVersions.gaps().rangeCount();
    for (PartialVersion partial : actorVersions.partials().values()) {
      rangesLeft -= partial.received().rangeCount();
    }
    advertised.put(actor, actorVersions);
  }

  /// Returns the version before the first one that does not fit. Gaps are counted before partial
  /// versions.
  private long headThatFits(ActorVersions actorVersions) {
    List<RangeSet.Range> gaps = actorVersions.gaps().ranges();
    long head =
        gaps.size() > rangesLeft ? gaps.get(rangesLeft).first() - 1 : actorVersions.head().value();
    int partialsFree = partialsLeft;
    int rangesFree = Math.max(0, rangesLeft - gaps.size());
    for (Map.Entry<DbVersion, PartialVersion> entry : actorVersions.partials().entrySet()) {
      partialsFree--;
      rangesFree -= entry.getValue().received().rangeCount();
      if (partialsFree < 0 || rangesFree < 0) {
        return Math.min(head, entry.getKey().value() - 1);
      }
    }
    return head;
  }

  private static ActorVersions truncate(long head, ActorVersions actorVersions) {
    if (head == actorVersions.head().value()) {
      return actorVersions;
    }
    RangeSet below = actorVersions.gaps().minus(head + 1, actorVersions.head().value());
    long last = below.contains(head) ? below.ranges().getLast().first() - 1 : head;
    return new ActorVersions(
        new DbVersion(last),
        below.minus(last + 1, actorVersions.head().value()),
        actorVersions.partials().headMap(new DbVersion(last), true));
  }
}
