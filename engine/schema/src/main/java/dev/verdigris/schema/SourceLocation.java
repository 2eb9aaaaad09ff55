package dev.verdigris.schema;

/// The location of a statement in a schema.
///
/// @param origin see [SchemaText#origin]
/// @param line the line number, starting at 1
/// @param statement the beginning of the statement, on one line
public record SourceLocation(String origin, int line, String statement) {
  private static final int STATEMENT_CHARS_MAX = 80;

  /// Locates a statement.
  ///
  /// @param text the fragment that contains it
  /// @param offset its offset in the fragment, in characters
  static SourceLocation of(SchemaText text, int offset, String statement) {
    int line = 1 + (int) text.sql().substring(0, offset).chars().filter(c -> c == '\n').count();
    String inOneLine = statement.replaceAll("\\s+", " ").strip();
    return new SourceLocation(
        text.origin(),
        line,
        inOneLine.length() <= STATEMENT_CHARS_MAX
            ? inOneLine
            : inOneLine.substring(0, STATEMENT_CHARS_MAX) + "…");
  }

  @Override
  public String toString() {
    return origin + " line " + line + " (" + statement + ")";
  }
}
