package dev.verdigris.model;

import java.util.List;

/// The versions that one run of an actor is known to have written.
///
/// Each process that opens a database draws a new epoch ID. Two copies of a database therefore
/// write in different epochs, and a version number that both use lies in two of them.
///
/// @param id Unix seconds in the high 32 of 62 bits, and 30 random bits. IDs increase within one
///     database. [#LEGACY_ID] stands for everything written before the database had epochs
/// @param first the first version of the run
/// @param last the last version known so far; it only increases
public record Epoch(ActorId actor, long id, long first, long last) {
  /// The most epochs kept per actor. Those with the lowest IDs are dropped.
  public static final int PER_ACTOR_MAX = 32;

  /// The highest ID and the highest version: 2⁶² - 1.
  public static final long VALUE_MAX = (1L << 62) - 1;

  public static final long LEGACY_ID = 0;

  private static final int RANDOM_BITS = 30;
  private static final long RANDOM_MASK = (1L << RANDOM_BITS) - 1;

  /// The highest value of [#startSeconds].
  public static final long SECONDS_MAX = VALUE_MAX >>> RANDOM_BITS;

  /// A time in 2004. A marker has a version number in place of its start, which is usually lower.
  private static final long START_SECONDS_MIN = 1L << 30;

  public Epoch {
    if (id < 0 || id > VALUE_MAX || first < 1 || last < first || last > VALUE_MAX) {
      throw new IllegalArgumentException(
          "invalid epoch: id=" + id + " first=" + first + " last=" + last);
    }
  }

  /// Returns an ID that stands for the versions from `first` on of the epoch `id`. It has `first` in
  /// place of the seconds. Returns `id` if `first` does not fit.
  public static long rangeId(long id, long first) {
    return first <= SECONDS_MAX ? first << RANDOM_BITS | (id & RANDOM_MASK) : id;
  }

  /// Returns the first version of a [range][Position#from] within this epoch, or 0 if `position` is none.
  public long firstOfRange(Position position) {
    long start = position.epoch() >>> RANDOM_BITS;
    boolean isWithin = first < start && start <= position.version() && position.version() <= last;
    return isWithin && position.epoch() == rangeId(id, start) ? start : 0;
  }

  /// Returns the ID for a run that starts now. It follows `previousId` even if the clock was set
  /// back.
  public static long nextId(long previousId, Timestamp now, long random) {
    long seconds = Math.max(now.ntp64() >>> Integer.SIZE, (previousId >>> RANDOM_BITS) + 1);
    return Math.min(seconds, SECONDS_MAX) << RANDOM_BITS | (random & RANDOM_MASK);
  }

  /// Returns the Unix time at which the run started, or a little later.
  public long startSeconds() {
    return id >>> RANDOM_BITS;
  }

  /// Returns whether an actor may be that of a reissue. Such an actor never runs, so its only epochs are
  /// markers.
  ///
  /// @param epochs those of one actor
  public static boolean mayBeOfReissue(List<Epoch> epochs) {
    return epochs.stream().allMatch(Epoch::mayBeMarker);
  }

  private boolean mayBeMarker() {
    return first == last && id != LEGACY_ID && startSeconds() < START_SECONDS_MIN;
  }

  /// Returns the [start][#startSeconds] of the first epoch that reuses a version, or `Long.MAX_VALUE` if none does.
  ///
  /// @param epochs those of one actor, in ID order
  public static long firstForkSeconds(List<Epoch> epochs) {
    long reached = 0;
    for (Epoch epoch : epochs) {
      if (epoch.first() <= reached) {
        return epoch.startSeconds();
      }
      reached = Math.max(reached, epoch.last());
    }
    return Long.MAX_VALUE;
  }

  /// Returns the versions that may denote more than one transaction.
  ///
  /// Within one database, each epoch starts above the end of all earlier ones. The versions of an
  /// epoch that do not are contested. This also finds a copy that is older than the epochs kept.
  ///
  /// @param epochs those of one actor, in ID order
  public static RangeSet contested(List<Epoch> epochs) {
    RangeSet contested = RangeSet.EMPTY;
    long reached = 0;
    for (Epoch epoch : epochs) {
      if (epoch.first() <= reached) {
        contested = contested.plus(epoch.first(), Math.min(epoch.last(), reached));
      }
      reached = Math.max(reached, epoch.last());
    }
    return contested;
  }
}
