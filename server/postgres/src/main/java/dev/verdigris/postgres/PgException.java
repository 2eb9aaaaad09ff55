package dev.verdigris.postgres;

import org.jspecify.annotations.Nullable;

/// An error to report to the client in an ErrorResponse message.
final class PgException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The position of an error that does not refer to a place in the SQL text.
  static final int NO_POSITION = 0;

  private final String sqlState;
  private final @Nullable String hint;
  private final @Nullable String where;
  private final int position;
  private final boolean isFatal;

  private PgException(
      String sqlState,
      String message,
      @Nullable String hint,
      @Nullable String where,
      int position,
      boolean isFatal) {
    super(message, null, false, false);
    this.sqlState = sqlState;
    this.hint = hint;
    this.where = where;
    this.position = position;
    this.isFatal = isFatal;
  }

  PgException(String sqlState, String message) {
    this(sqlState, message, null, null, NO_POSITION, false);
  }

  /// Creates an error that terminates the session.
  static PgException fatal(String sqlState, String message) {
    return new PgException(sqlState, message, null, null, NO_POSITION, true);
  }

  PgException withHint(String text) {
    return new PgException(sqlState, message(), text, where, position, isFatal);
  }

  PgException asFatal() {
    return new PgException(sqlState, message(), hint, where, position, true);
  }

  /// @param chars the 1-based character position in the client's SQL text
  PgException withPosition(int chars) {
    return new PgException(sqlState, message(), hint, where, chars, isFatal);
  }

  /// @param context a human-readable position in the `COPY` data
  PgException withContext(@Nullable String context) {
    return new PgException(sqlState, message(), hint, context, position, isFatal);
  }

  /// Returns the five-character SQLSTATE code.
  String sqlState() {
    return sqlState;
  }

  String message() {
    return String.valueOf(getMessage());
  }

  /// Returns advice on how to fix the error, if any.
  @Nullable String hint() {
    return hint;
  }

  /// Returns the position in the `COPY` data, if any.
  @Nullable String where() {
    return where;
  }

  /// Returns the 1-based character position in the query text, or [#NO_POSITION].
  int position() {
    return position;
  }

  boolean isFatal() {
    return isFatal;
  }
}
