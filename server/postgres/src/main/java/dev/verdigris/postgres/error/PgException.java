package dev.verdigris.postgres.error;

import dev.verdigris.postgres.sql.command.Dialect;
import org.jspecify.annotations.Nullable;

/// An error to report to the client in an ErrorResponse message.
public final class PgException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The position of an error that does not refer to a place in the SQL text.
  static final int NO_POSITION = 0;

  private final String sqlState;
  private final @Nullable String hint;
  private final @Nullable String where;
  private final int position;
  private final boolean isFatal;
  private final transient @Nullable Violation violation;

  /// Describes a violated constraint.
  ///
  /// @param message PostgreSQL's wording, which replaces SQLite's in the `postgres` dialect
  /// @param detail the offending key, if it is known
  public record Violation(
      String message,
      @Nullable String detail,
      String schema,
      String table,
      @Nullable String column,
      @Nullable String constraint) {}

  private PgException(
      String sqlState,
      String message,
      @Nullable String hint,
      @Nullable String where,
      int position,
      boolean isFatal,
      @Nullable Violation violation) {
    super(message, null, false, false);
    this.sqlState = sqlState;
    this.hint = hint;
    this.where = where;
    this.position = position;
    this.isFatal = isFatal;
    this.violation = violation;
  }

  public PgException(String sqlState, String message) {
    this(sqlState, message, null, null, NO_POSITION, false, null);
  }

  /// Creates an error that terminates the session.
  public static PgException fatal(String sqlState, String message) {
    return new PgException(sqlState, message, null, null, NO_POSITION, true, null);
  }

  public PgException withHint(String text) {
    return new PgException(sqlState, message(), text, where, position, isFatal, violation);
  }

  public PgException asFatal() {
    return new PgException(sqlState, message(), hint, where, position, true, violation);
  }

  /// @param chars the 1-based character position in the client's SQL text
  PgException withPosition(int chars) {
    return new PgException(sqlState, message(), hint, where, chars, isFatal, violation);
  }

  /// @param context a human-readable position in the `COPY` data
  public PgException withContext(@Nullable String context) {
    return new PgException(sqlState, message(), hint, context, position, isFatal, violation);
  }

  /// Returns the five-character SQLSTATE code.
  public String sqlState() {
    return sqlState;
  }

  public String message() {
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

  public boolean isFatal() {
    return isFatal;
  }

  public PgException withViolation(Violation details) {
    return new PgException(sqlState, message(), hint, where, position, isFatal, details);
  }

  @Nullable Violation violation() {
    return violation;
  }

  /// Returns the error as it is worded in a dialect.
  public PgException in(Dialect dialect) {
    return violation == null || dialect == Dialect.SQLITE
        ? this
        : new PgException(sqlState, violation.message(), hint, where, position, isFatal, violation);
  }
}
