package dev.verdigris.http;

import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.QueryString;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.http.transport.Route;
import dev.verdigris.model.Position;
import dev.verdigris.node.runtime.Positions;
import dev.verdigris.node.runtime.WaitFailedException;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Implements the request options `after`, `replicas` and `require_joined`. Thread-safe.
///
/// A waiting request gives up its route's permit, so that it cannot starve those that do not wait.
final class ReplicationWaits {
  private final Positions positions;
  private final HealthStatus.Source health;
  private volatile boolean isStopping;

  ReplicationWaits(Positions positions, HealthStatus.Source health) {
    this.health = health;
    this.positions = positions;
  }

  Position positionOf(Commit commit) {
    return positions.of(commit);
  }

  /// Returns the positions that a request must see.
  ///
  /// @throws HttpStatusException with 400 if a token is malformed
  static List<Position> after(RequestHead head) {
    String parameter = new QueryString(head.uri()).value("after");
    if (parameter == null && head.after() == null) {
      return List.of();
    }
    try {
      return Position.parseAll(
          Objects.toString(head.after(), "") + "," + Objects.toString(parameter, ""));
    } catch (IllegalArgumentException malformed) {
      throw HttpStatusException.json(
          ErrorCode.INVALID_POSITION, String.valueOf(malformed.getMessage()));
    }
  }

  /// Returns how many other nodes must store a write, or [Positions#ALL_LIVE].
  static int replicas(QueryString options) {
    String text = options.value("replicas");
    try {
      return text == null ? 0 : Positions.parseReplicas(text);
    } catch (IllegalArgumentException malformed) {
      throw QueryString.invalid(String.valueOf(malformed.getMessage()));
    }
  }

  /// Rejects a read that must not see the partial data of a joining node, with a code that clients retry.
  void checkJoined(QueryString options) {
    if (options.flag("require_joined") && health.isJoining()) {
      throw HttpStatusException.json(
          ErrorCode.UNAVAILABLE,
          "not_caught_up: the node has a new or restored database, and is still waiting for the"
              + " data of its peers; retry later");
    }
  }

  /// Returns whether [#awaitAfter] would return at once.
  boolean isCurrent(RequestHead head) {
    return positions.areKnownApplied(after(head));
  }

  /// Starts the timeout for the waits of a request.
  Deadline deadline(Exchange exchange) {
    return new QueryString(exchange.head().uri())
        .deadline(Positions.TIMEOUT_DEFAULT)
        .orWhen(() -> isStopping || exchange.isDisconnected());
  }

  /// Blocks until this node has applied the positions of a request.
  ///
  /// @throws HttpStatusException with 504 at the deadline, or 503 if the node cannot wait
  void awaitAfter(Exchange exchange, Route.Permit permit, Deadline deadline) {
    List<Position> after = after(exchange.head());
    if (positions.areKnownApplied(after)) {
      return;
    }
    permit.close();
    try {
      positions.awaitApplied(after, deadline);
    } catch (WaitFailedException failure) {
      throw HttpStatusException.json(
          failure.isTimeout() ? ErrorCode.POSITION_TIMEOUT : ErrorCode.UNAVAILABLE,
          failure.message());
    }
    permit.reacquire(
        Duration.ofNanos(deadline.remainingNanos(Positions.TIMEOUT_DEFAULT.toNanos())));
  }

  /// See [Positions#awaitReplicated].
  void awaitReplicas(
      List<Position> written,
      boolean includesStored,
      int replicas,
      Route.Permit permit,
      Deadline deadline) {
    permit.close();
    positions.awaitReplicated(written, includesStored, replicas, deadline);
  }

  /// Ends all waits, which would otherwise delay the shutdown.
  void stop() {
    isStopping = true;
  }
}
