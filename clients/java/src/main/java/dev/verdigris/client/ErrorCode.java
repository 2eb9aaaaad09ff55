package dev.verdigris.client;

import java.util.Arrays;

/// The cause of a [ClientException]. Except for the first four and [#QUEUE_FULL], these are the codes of the HTTP
/// API in uppercase. Later versions may add constants.
public enum ErrorCode {
  /// The error has no code, or one that this client does not know. Use [ClientException#status].
  OTHER,
  /// No node was reachable, or a response was cut off. In a [Session], nothing was written.
  CONNECTION_FAILED,
  /// The transaction may or may not have committed. To find out without applying it twice, repeat
  /// it with the exception's [node][ClientException#node] and
  /// [key][ClientException#idempotencyKey].
  OUTCOME_UNKNOWN,
  /// The response was not a JSON error, for example because it came from a proxy.
  UNEXPECTED_RESPONSE,
  /// The node has not applied the session's earlier writes in time. The request had no effect.
  POSITION_TIMEOUT,
  /// The transaction is committed on its node, but too few other nodes confirmed it in time. To
  /// wait again, repeat it with the exception's node and key.
  REPLICATION_TIMEOUT,
  CANCELLED,
  CHANGES_EXPIRED,
  CHECK_VIOLATION,
  CONSTRAINT_VIOLATION,
  DISK_FULL,
  FORBIDDEN,
  FOREIGN_KEY_VIOLATION,
  IDEMPOTENCY_KEY_REUSED,
  INTERNAL,
  INVALID_POSITION,
  INVALID_REQUEST,
  INVALID_SQL,
  NOT_CAUGHT_UP,
  NOT_FOUND,
  NOT_NULL_VIOLATION,
  RATE_LIMITED,
  TIMEOUT,
  TOO_LARGE,
  UNAUTHENTICATED,
  UNAVAILABLE,
  UNIQUE_VIOLATION,
  NOT_REPLICATED,
  /// Too many requests of this client were waiting. Nothing was sent.
  QUEUE_FULL;

  static ErrorCode of(String code) {
    return Arrays.stream(values())
        .filter(known -> known.name().equalsIgnoreCase(code))
        .findFirst()
        .orElse(OTHER);
  }
}
