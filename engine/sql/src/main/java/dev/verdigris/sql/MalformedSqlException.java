package dev.verdigris.sql;

/// Thrown when SQL cannot be parsed. The message matches SQLite's where SQLite has one.
public final class MalformedSqlException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The category of the error.
  public enum Code {
    /// The input does not match the grammar.
    SYNTAX,
    /// The input ends in the middle of a statement.
    INCOMPLETE,
    /// The input exceeds a limit on length or nesting depth.
    TOO_LARGE
  }

  private final Code code;
  private final int offset;

  public MalformedSqlException(Code code, String message, int offset) {
    super(message);
    this.code = code;
    this.offset = offset;
  }

  /// Returns [Throwable#getMessage] as a non-null string.
  public String message() {
    return String.valueOf(getMessage());
  }

  public Code code() {
    return code;
  }

  /// Returns the position of the error in the input, in chars.
  public int offset() {
    return offset;
  }
}
