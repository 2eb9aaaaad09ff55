package dev.verdigris.bench.crowd;

import java.time.Duration;

/// How far the crowd has failed to keep up with real time.
///
/// @param lost the real time by which the members' clock has fallen behind for good
/// @param pause the longest time for which the members could not respond to the agent
record Lag(Duration lost, Duration pause) {
  /// With a longer pause, the crowd itself can make a probe miss its timeout of 400 ms.
  static final Duration PAUSE_MAX = Duration.ofMillis(250);

  /// Lost time lowers the members' rates and extends their timeouts in proportion.
  static final int LOST_PERCENT_MAX = 5;

  boolean isTolerableIn(Duration elapsed) {
    return pause.compareTo(PAUSE_MAX) <= 0
        && lost.toNanos() * 100 <= elapsed.toNanos() * LOST_PERCENT_MAX;
  }

  @Override
  public String toString() {
    return lost.toMillis() + " / " + pause.toMillis();
  }
}
