package dev.verdigris.sql;

/// SQL that cannot be read. The message is SQLite's own where SQLite has one.
public final class MalformedSql extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// What is wrong.
  public enum Code {
    /// Not in the grammar.
    SYNTAX,
    /// It ends too early.
    INCOMPLETE,
    /// Longer or deeper than [Sql] allows.
    TOO_LARGE
  }

  private final Code code;
  private final int offset;

  MalformedSql(Code code, String message, int offset) {
    super(message);
    this.code = code;
    this.offset = offset;
  }

  /// The given message or [Throwable#getMessage], never null.
  public String message() {
    return String.valueOf(getMessage());
  }

  public Code code() {
    return code;
  }

  /// Where in the text it was found, in chars.
  public int offset() {
    return offset;
  }
}
