package dev.verdigris.net;

import java.time.Duration;

/// The transport's timeouts and intervals. All are positive.
///
/// @param connectTimeout the time allowed from the start of a dial to the peer's first byte
/// @param idleTimeout a connection without traffic is closed after this time; a keep-alive is sent
///     after half of it
/// @param ackTimeout how long packets may stay unacknowledged before the connection is considered
///     dead. A shorter time detects a crashed peer sooner, and a longer one survives longer network
///     outages. Below `idleTimeout`
/// @param sampleInterval how often the round-trip time, path MTU and unacknowledged packets are
///     checked; well below `ackTimeout`
/// @param keepAliveLimit a connection that has no open stream and has carried no payload for this
///     time is closed
/// @param backoffMin the delay after the first failed dial; it doubles after each further failure,
///     except a timeout
/// @param backoffMax the upper limit of that delay
/// @param drainTimeout how long closing waits for sent data to arrive
public record TransportTimes(
    Duration connectTimeout,
    Duration idleTimeout,
    Duration ackTimeout,
    Duration sampleInterval,
    Duration keepAliveLimit,
    Duration backoffMin,
    Duration backoffMax,
    Duration drainTimeout) {
  /// Suitable for wide-area clusters.
  public static final TransportTimes DEFAULT =
      new TransportTimes(
          Duration.ofSeconds(5),
          Duration.ofSeconds(30),
          Duration.ofSeconds(6),
          Duration.ofSeconds(1),
          Duration.ofSeconds(30),
          Duration.ofMillis(250),
          Duration.ofSeconds(8),
          Duration.ofSeconds(2));

  public TransportTimes {
    for (Duration each :
        new Duration[] {
          connectTimeout,
          idleTimeout,
          ackTimeout,
          sampleInterval,
          keepAliveLimit,
          backoffMin,
          backoffMax,
          drainTimeout
        }) {
      if (!each.isPositive()) {
        throw new IllegalArgumentException("not a positive duration: " + each);
      }
    }
    if (backoffMin.compareTo(backoffMax) > 0) {
      throw new IllegalArgumentException(
          "backoffMin " + backoffMin + " exceeds backoffMax " + backoffMax);
    }
  }

  /// Returns how long a connection must have been unused before it may be evicted.
  Duration idleBeforeEviction() {
    return ackTimeout.dividedBy(2);
  }

  /// Returns a copy with another idle timeout. `ackTimeout` is reduced to it if necessary.
  public TransportTimes withIdle(Duration newIdle) {
    var newAckTimeout = ackTimeout.compareTo(newIdle) < 0 ? ackTimeout : newIdle;
    return new TransportTimes(
        connectTimeout,
        newIdle,
        newAckTimeout,
        sampleInterval,
        keepAliveLimit,
        backoffMin,
        backoffMax,
        drainTimeout);
  }
}
