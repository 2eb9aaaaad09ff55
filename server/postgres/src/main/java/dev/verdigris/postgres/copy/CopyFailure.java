package dev.verdigris.postgres.copy;

import org.jspecify.annotations.Nullable;

/// Options that do not go together, or data that is not in the format it should be.
public final class CopyFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  static final String BAD_FORMAT = "22P04";
  static final String TOO_LARGE = "54000";

  private final String sqlState;
  private final @Nullable String where;

  CopyFailure(String sqlState, String message, @Nullable String where) {
    super(message, null, false, false);
    this.sqlState = sqlState;
    this.where = where;
  }

  CopyFailure in(String place) {
    return new CopyFailure(sqlState, message(), place);
  }

  /// Five characters that tell clients what kind of failure it is.
  public String sqlState() {
    return sqlState;
  }

  /// What is wrong, for people.
  public String message() {
    return String.valueOf(getMessage());
  }

  /// The line and the column, as in `COPY t, line 3, column a: "x"`, for which messages have a
  /// field; null if it is about options.
  public @Nullable String where() {
    return where;
  }
}
