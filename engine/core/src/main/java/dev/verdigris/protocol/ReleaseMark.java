package dev.verdigris.protocol;

import dev.verdigris.model.Timestamp;

/// A fixed pattern in the lowest bits of a [generation][Identity#generation], which span 244
/// microseconds. Release 0.4.0 takes a member without it for one of 0.1.0, and reports it as outdated.
public final class ReleaseMark {
  private static final long SPAN = 1L << 20;
  private static final long PATTERN = 0x5_a3c9;

  private ReleaseMark() {}

  public static boolean isOn(Timestamp generation) {
    return (generation.ntp64() & SPAN - 1) == PATTERN;
  }

  /// Returns the latest marked generation that is not after `time`, or the first of all if there is
  /// none. A generation must not be ahead of the clock, so that the next start
  /// supersedes it.
  public static Timestamp atOrBefore(Timestamp time) {
    long marked = time.ntp64() & -SPAN | PATTERN;
    return new Timestamp(
        marked != PATTERN && new Timestamp(marked).isAfter(time) ? marked - SPAN : marked);
  }

  /// Returns the earliest marked generation that is after `time`.
  public static Timestamp after(Timestamp time) {
    Timestamp before = atOrBefore(time);
    return before.isAfter(time) ? before : new Timestamp(before.ntp64() + SPAN);
  }
}
