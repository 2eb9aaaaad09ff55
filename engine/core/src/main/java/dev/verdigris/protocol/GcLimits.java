package dev.verdigris.protocol;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// What limits tombstone GC in the whole cluster. Nodes merge it in every sync. Times are in seconds
/// since 1970, and 0 means none.
///
/// @param retentionSeconds the cluster's tombstone retention
/// @param retentionAt when a node that is configured with that retention last confirmed it
/// @param lastAbsenceAt when a member was last found to be absent
/// @param holds the time of the oldest deletion that arrived late, by the end of the period in which
///     it arrived
public record GcLimits(
    long retentionSeconds, long retentionAt, long lastAbsenceAt, SortedMap<Long, Long> holds) {
  /// Beyond this many, the oldest holds are combined, which only delays collection.
  public static final int HOLDS_MAX = 256;

  public static final long RETENTION_SECONDS_MAX = Duration.ofDays(36_500).toSeconds();

  public static final GcLimits NONE = new GcLimits(0, 0, 0, Collections.emptySortedMap());

  public GcLimits {
    var kept = new TreeMap<>(holds);
    while (kept.size() > HOLDS_MAX) {
      long oldest = kept.pollFirstEntry().getValue();
      kept.merge(kept.firstKey(), oldest, Math::min);
    }
    holds = Collections.unmodifiableSortedMap(kept);
  }

  /// Returns these limits with the longer of two retentions, unless that was confirmed more than
  /// `lapseSeconds` before the other.
  public GcLimits withRetention(long seconds, long at, long lapseSeconds) {
    boolean prevails =
        seconds == retentionSeconds || Math.abs(at - retentionAt) > lapseSeconds
            ? at > retentionAt
            : seconds > retentionSeconds;
    return prevails ? new GcLimits(seconds, at, lastAbsenceAt, holds) : this;
  }

  public GcLimits withAbsence(long at) {
    return at > lastAbsenceAt ? new GcLimits(retentionSeconds, retentionAt, at, holds) : this;
  }

  public GcLimits withHold(long arrivedBy, long deletedAt) {
    if (holds.getOrDefault(arrivedBy, Long.MAX_VALUE) <= deletedAt) {
      return this;
    }
    var more = new TreeMap<>(holds);
    more.put(arrivedBy, deletedAt);
    return new GcLimits(retentionSeconds, retentionAt, lastAbsenceAt, more);
  }

  public GcLimits withoutHoldsBefore(long arrival) {
    return new GcLimits(retentionSeconds, retentionAt, lastAbsenceAt, holds.tailMap(arrival));
  }
}
