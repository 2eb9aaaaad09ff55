package dev.verdigris.sync;

import dev.verdigris.protocol.SyncMessage;
import java.time.Duration;

/// Tuning parameters for anti-entropy sync.
///
/// @param clientSessionsMax the most concurrent outgoing sessions. More sessions spread the load of
///     catching up over more peers
/// @param serverSessionsMax the most concurrent incoming sessions; further ones are rejected as
///     busy. If all are with distant peers, one near peer is admitted too
/// @param roundMin the interval between rounds while versions are missing
/// @param roundMax the interval to which rounds back off while nothing is missing. It bounds how
///     long a lost changeset goes unnoticed if no later version of its actor reveals the gap
/// @param gapGrace a version missing for less than this may still be in transit and does not
///     trigger a round
/// @param silenceTimeout how long a server may stay silent while a response is outstanding
/// @param idleTimeout how long a client may go without sending a request
/// @param serveTimeout how long one request may take. Beyond it, the client is not reading or the
///     server is not going to finish
/// @param unavailableAfter a dependency that no peer has offered for this long may be lost with its writer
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
    Duration unavailableAfter,
    int requestsOutstandingMax,
    int versionsPerRequest,
    Sizes sizes) {

  /// The sizes at which a session proceeds differently. Simulations shrink them.
  ///
  /// @param wholeStateActorsMax up to this many actors, nodes exchange their whole states, which takes the fewest
  ///     round trips. Beyond it, they [compare groups][GroupComparison]
  /// @param smallGroupActors a group with no more actors is listed instead of split
  /// @param listedActorsMax a session lists no further group once it has this many actors
  /// @param piecesPlannedMax the most pieces that a session plans. The remainder is left to the next session
  public record Sizes(
      int wholeStateActorsMax, int smallGroupActors, int listedActorsMax, int piecesPlannedMax) {
    public static final Sizes DEFAULT = new Sizes(128, 8, SyncMessage.ListGroups.GROUPS_MAX, 4_096);

    public Sizes {
      if (smallGroupActors < 1
          || listedActorsMax < 1
          || listedActorsMax > SyncMessage.ListGroups.GROUPS_MAX
          || piecesPlannedMax < 4) {
        throw new IllegalArgumentException("a sync size is out of range");
      }
    }

    /// Like `smallGroupActors`, for a group of which this node has no actor. Splitting it would save nothing.
    int unknownGroupActors() {
      return piecesPlannedMax / 4;
    }
  }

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
          Duration.ofMinutes(1),
          8,
          128,
          Sizes.DEFAULT);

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
