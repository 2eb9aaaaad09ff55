package dev.verdigris.protocol;

import java.time.Duration;

/// The tombstone retention that nodes pass on in every sync.
///
/// @param seconds 0 if no node has set one
/// @param confirmedAt when a node that is configured with it last confirmed it, in seconds since 1970
public record ClusterRetention(long seconds, long confirmedAt) {
  public static final long SECONDS_MAX = Duration.ofDays(36_500).toSeconds();
  public static final ClusterRetention NONE = new ClusterRetention(0, 0);

  private static final long LAPSE_SECONDS = Duration.ofDays(1).toSeconds();

  /// Returns the longer of two retentions, unless that was confirmed more than a day before the other.
  public ClusterRetention merge(ClusterRetention other) {
    boolean otherPrevails =
        other.seconds == seconds || Math.abs(other.confirmedAt - confirmedAt) > LAPSE_SECONDS
            ? other.confirmedAt > confirmedAt
            : other.seconds > seconds;
    return otherPrevails ? other : this;
  }
}
