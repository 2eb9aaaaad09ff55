package dev.verdigris.net;

import java.time.Duration;

/// The transport's timeouts and intervals. All are positive.
///
/// @param connect the time allowed from the start of a dial to the peer's first byte
/// @param idle a connection without traffic is closed after this time; a keep-alive is sent after
///     half of it
/// @param silence how long packets may stay unacknowledged before the connection is considered
///     dead. A shorter time detects a crashed peer sooner, and a longer one survives longer network
///     outages. Below `idle`
/// @param sample how often the round-trip time, path MTU and silence are checked; well below
///     `silence`
/// @param unused a connection on which nothing was sent for this time is no longer kept alive
/// @param backoffMin the delay after the first failed dial; it doubles after each further failure
/// @param backoffMax the upper limit of that delay
/// @param drain how long closing waits for sent data to arrive
public record TransportTimes(
    Duration connect,
    Duration idle,
    Duration silence,
    Duration sample,
    Duration unused,
    Duration backoffMin,
    Duration backoffMax,
    Duration drain) {
  /// Suitable for wide-area clusters.
  public static final TransportTimes DEFAULT =
      new TransportTimes(
          Duration.ofSeconds(5),
          Duration.ofSeconds(30),
          Duration.ofSeconds(6),
          Duration.ofSeconds(1),
          Duration.ofMinutes(10),
          Duration.ofMillis(250),
          Duration.ofSeconds(8),
          Duration.ofSeconds(2));

  public TransportTimes {
    for (Duration each :
        new Duration[] {connect, idle, silence, sample, unused, backoffMin, backoffMax, drain}) {
      if (!each.isPositive()) {
        throw new IllegalArgumentException("not a positive duration: " + each);
      }
    }
    if (backoffMin.compareTo(backoffMax) > 0) {
      throw new IllegalArgumentException("backoffMin " + backoffMin + " above " + backoffMax);
    }
  }

  /// Returns a copy with another idle timeout. `silence` is reduced to it if necessary.
  public TransportTimes withIdle(Duration newIdle) {
    var newSilence = silence.compareTo(newIdle) < 0 ? silence : newIdle;
    return new TransportTimes(
        connect, newIdle, newSilence, sample, unused, backoffMin, backoffMax, drain);
  }
}
