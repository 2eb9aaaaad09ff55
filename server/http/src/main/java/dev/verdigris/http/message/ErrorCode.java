package dev.verdigris.http.message;

import java.util.Locale;

/// The stable code of a structured error, and its usual HTTP status.
public enum ErrorCode {
  INVALID_SQL(400),
  INVALID_REQUEST(400),
  INVALID_POSITION(400),
  NOT_REPLICATED(400),
  UNAUTHENTICATED(401),
  FORBIDDEN(403),
  NOT_FOUND(404),
  UNIQUE_VIOLATION(409),
  FOREIGN_KEY_VIOLATION(409),
  NOT_NULL_VIOLATION(409),
  CHECK_VIOLATION(409),
  CONSTRAINT_VIOLATION(409),
  CHANGES_EXPIRED(410),
  TOO_LARGE(413),
  IDEMPOTENCY_KEY_REUSED(422),
  RATE_LIMITED(429),
  INTERNAL(500),
  CANCELLED(500),
  UNAVAILABLE(503),
  NOT_CAUGHT_UP(503),
  TIMEOUT(504),
  POSITION_TIMEOUT(504),
  REPLICATION_TIMEOUT(504),
  DISK_FULL(507);

  public final int status;

  ErrorCode(int status) {
    this.status = status;
  }

  /// Returns the code as clients see it.
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
