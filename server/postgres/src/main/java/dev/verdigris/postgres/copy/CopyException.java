package dev.verdigris.postgres.copy;

import org.jspecify.annotations.Nullable;

/// Thrown for conflicting `COPY` options or malformed `COPY` data.
public final class CopyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  static final String BAD_FORMAT = "22P04";
  static final String TOO_LARGE = "54000";

  private final String sqlState;
  private final @Nullable String where;

  CopyException(String sqlState, String message, @Nullable String where) {
    super(message, null, false, false);
    this.sqlState = sqlState;
    this.where = where;
  }

  CopyException withContext(String context) {
    return new CopyException(sqlState, message(), context);
  }

  /// Returns the five-character SQLSTATE code.
  public String sqlState() {
    return sqlState;
  }

  /// Returns the human-readable description.
  public String message() {
    return String.valueOf(getMessage());
  }

  /// Returns the line and column for the error's context field, such as `COPY t, line 3, column a:
  /// "x"`; null for an error in the options.
  public @Nullable String where() {
    return where;
  }
}
