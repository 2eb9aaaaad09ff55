package dev.verdigris.postgres;

import org.jspecify.annotations.Nullable;

/// What a client is told of a failure.
final class PgError extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The position of a failure that has none in the SQL.
  static final int NO_POSITION = 0;

  private final String sqlState;
  private final @Nullable String hint;
  private final @Nullable String where;
  private final int position;
  private final boolean isFatal;

  private PgError(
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

  PgError(String sqlState, String message) {
    this(sqlState, message, null, null, NO_POSITION, false);
  }

  /// One that ends the session.
  static PgError fatal(String sqlState, String message) {
    return new PgError(sqlState, message, null, null, NO_POSITION, true);
  }

  PgError withHint(String text) {
    return new PgError(sqlState, message(), text, where, position, isFatal);
  }

  PgError asFatal() {
    return new PgError(sqlState, message(), hint, where, position, true);
  }

  /// @param chars of the client's text, from 1
  PgError at(int chars) {
    return new PgError(sqlState, message(), hint, where, chars, isFatal);
  }

  /// @param place in data that was sent, for people
  PgError in(@Nullable String place) {
    return new PgError(sqlState, message(), hint, place, position, isFatal);
  }

  /// Five characters by which programs tell what failed.
  String sqlState() {
    return sqlState;
  }

  String message() {
    return String.valueOf(getMessage());
  }

  /// What to do about it.
  @Nullable String hint() {
    return hint;
  }

  /// The place in data that was sent.
  @Nullable String where() {
    return where;
  }

  /// In the text of the query, in chars from 1; [#NO_POSITION] if it has none.
  int position() {
    return position;
  }

  boolean isFatal() {
    return isFatal;
  }
}
