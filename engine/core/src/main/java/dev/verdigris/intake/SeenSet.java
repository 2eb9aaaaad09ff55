package dev.verdigris.intake;

import dev.verdigris.collect.SmallCollections;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.RumorId;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// The set of changesets that this node has ever seen, which prevents relaying any of them twice.
///
/// It has false positives but no false negatives. At the range limit, an actor's lowest gap is
/// treated as seen. At the actor limit or after an idle day, the least recently seen actor is
/// evicted, and all
/// changesets from untracked actors up to its latest timestamp are treated as seen. A false
/// positive is still applied but not relayed, and reaches other nodes through sync. Each chunk is
/// thus new at most once, whether it is then applied, fails, is dropped or arrives again.
final class SeenSet {
  /// The most ranges of versions and sequence numbers per actor. An actor whose versions arrive
  /// roughly in order needs only a few; one at the limit uses about 20 KB.
  static final int RANGES_PER_ACTOR_MAX = 128;

  private static final Duration IDLE_MAX = Duration.ofDays(1);

  private final int actorsMax;

  /// In access order, least recently seen first.
  private final LinkedHashMap<ActorId, Seen> actors = new LinkedHashMap<>(16, 0.75f, true);

  private Timestamp evictedUpTo = Timestamp.ZERO;

  private static final class Seen {
    RangeSet complete = RangeSet.EMPTY;

    /// In version order. It is allocated on demand, because most versions have one chunk.
    Map<DbVersion, RangeSet> partial = Collections.emptyMap();

    /// The total number of ranges in all partial versions.
    int partialRanges;

    /// Changesets up to this time may have been seen before the actor was evicted.
    final Timestamp floor;

    Timestamp latest = Timestamp.ZERO;

    Seen(Timestamp floor) {
      this.floor = floor;
    }

    int ranges() {
      return complete.rangeCount() + partialRanges;
    }

    RangeSet part(DbVersion version) {
      return partial.getOrDefault(version, RangeSet.EMPTY);
    }

    void setPart(DbVersion version, RangeSet part) {
      partialRanges += part.rangeCount() - part(version).rangeCount();
      partial = SmallCollections.writable(partial, TreeMap::new);
      partial.put(version, part);
    }

    void markComplete(DbVersion version) {
      RangeSet part = partial.remove(version);
      partialRanges -= part == null ? 0 : part.rangeCount();
      complete = complete.plus(version.value(), version.value());
    }
  }

  SeenSet(int actorsMax) {
    this.actorsMax = actorsMax;
  }

  /// Adds the chunk to the set.
  ///
  /// @return whether any part of it was new
  boolean add(Changeset.Full chunk) {
    Seen seen = actors.get(chunk.actor());
    if (seen == null) {
      seen = admit(chunk.actor(), chunk.timestamp());
    }
    if (chunk.timestamp().isAfter(seen.latest)) {
      seen.latest = chunk.timestamp();
    }
    boolean first = record(seen, chunk);
    enforceLimit(seen);
    return first && chunk.timestamp().isAfter(seen.floor);
  }

  /// Returns whether the whole rumor has been seen. It adds nothing, so invented IDs use no memory.
  /// Nothing from an evicted actor counts as seen; a redundant request costs one copy, which is not
  /// relayed.
  boolean contains(RumorId id) {
    Seen seen = actors.get(id.actor());
    return seen != null
        && (seen.complete.contains(id.version().value())
            || seen.part(id.version())
                .containsAll(id.seqs().first().value(), id.seqs().last().value()));
  }

  private Seen admit(ActorId actor, Timestamp time) {
    while (actors.size() >= actorsMax
        || !actors.isEmpty()
            && time.unixMillis() - actors.firstEntry().getValue().latest.unixMillis()
                > IDLE_MAX.toMillis()) {
      Timestamp latest = actors.pollFirstEntry().getValue().latest;
      evictedUpTo = latest.isAfter(evictedUpTo) ? latest : evictedUpTo;
    }
    var seen = new Seen(evictedUpTo);
    actors.put(actor, seen);
    return seen;
  }

  private static boolean record(Seen seen, Changeset.Full chunk) {
    if (seen.complete.contains(chunk.version().value())) {
      return false;
    }
    RangeSet before = seen.part(chunk.version());
    RangeSet after = before.plus(RangeSet.of(chunk.seqs()));
    if (after.containsAll(0, chunk.lastSeq().value())) {
      seen.markComplete(chunk.version());
    } else {
      seen.setPart(chunk.version(), after);
    }
    return !after.equals(before);
  }

  private static void enforceLimit(Seen seen) {
    while (seen.ranges() > RANGES_PER_ACTOR_MAX) {
      var lowest = seen.partial.isEmpty() ? null : seen.partial.entrySet().iterator().next();
      if (lowest == null) {
        seen.complete = withoutLowestGap(seen.complete);
      } else if (lowest.getValue().rangeCount() > 1) {
        seen.setPart(lowest.getKey(), withoutLowestGap(lowest.getValue()));
      } else {
        seen.markComplete(lowest.getKey());
      }
    }
  }

  private static RangeSet withoutLowestGap(RangeSet set) {
    var ranges = set.ranges();
    return set.plus(ranges.get(0).first(), ranges.get(1).last());
  }

  /// Returns the number of ranges stored for the actor.
  int rangesOf(ActorId actor) {
    Seen seen = actors.get(actor);
    return seen == null ? 0 : seen.ranges();
  }
}
