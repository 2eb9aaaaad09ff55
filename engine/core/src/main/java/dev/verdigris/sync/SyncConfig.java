package dev.verdigris.sync;

import java.time.Duration;

/// Tuning parameters for anti-entropy sync.
///
/// @param clientSessionsMax the most concurrent outgoing sessions. More sessions spread the load of
///     catching up over more peers
/// @param serverSessionsMax the most concurrent incoming sessions; further ones are rejected as
///     busy
/// @param roundMin the interval between rounds while versions are missing
/// @param roundMax the interval to which rounds back off while nothing is missing. It bounds how
///     long a lost changeset goes unnoticed if no later version of its actor reveals the gap
/// @param gapGrace a version missing for less than this may still be in transit and does not
///     trigger a round
/// @param silenceTimeout how long a server may stay silent while a response is outstanding
/// @param idleTimeout how long a client may go without sending a request
/// @param serveTimeout how long one request may take. Beyond it, the client is not reading or the
///     server is not going to finish
/// @param requestsOutstandingMax the most pipelined requests per session, which keep the server
///     from waiting for the client
/// @param versionsPerRequest the approximate number of versions per request. A lower value spreads
///     load more evenly over peers; a higher one needs fewer messages
public record SyncConfig(
    int clientSessionsMax,
    int serverSessionsMax,
    Duration roundMin,
    Duration roundMax,
    Duration gapGrace,
    Duration silenceTimeout,
    Duration idleTimeout,
    Duration serveTimeout,
    int requestsOutstandingMax,
    int versionsPerRequest) {
  public static final SyncConfig DEFAULT =
      new SyncConfig(
          3,
          3,
          Duration.ofSeconds(1),
          Duration.ofSeconds(15),
          Duration.ofMillis(500),
          Duration.ofSeconds(5),
          Duration.ofSeconds(30),
          Duration.ofMinutes(5),
          8,
          128);

  public SyncConfig {
    if (clientSessionsMax < 1
        || serverSessionsMax < 1
        || requestsOutstandingMax < 1
        || requestsOutstandingMax > SyncServer.REQUESTS_WAITING_MAX
        || versionsPerRequest < 1
        || !roundMin.isPositive()
        || roundMin.compareTo(roundMax) > 0) {
      throw new IllegalArgumentException("a sync limit is out of range: " + this);
    }
  }
}
