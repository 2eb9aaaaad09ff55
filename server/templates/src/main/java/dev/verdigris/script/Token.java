package dev.verdigris.script;

/// A lexical token of a template.
///
/// @param text the symbol, name, string content or digits
/// @param atTagBoundary whether a tag opened or closed just before the token, which ends a
///     statement like `;`
record Token(Kind kind, String text, Position at, boolean atTagBoundary) {
  enum Kind {
    /// Text outside tags.
    LITERAL,
    /// `<%=`
    OUTPUT,
    /// The `%>` of an output tag.
    OUTPUT_END,
    NAME,
    INTEGER,
    DECIMAL,
    STRING,
    CHARACTER,
    SYMBOL,
    END
  }

  boolean isSymbol(String symbol) {
    return kind == Kind.SYMBOL && text.equals(symbol);
  }

  boolean isName(String name) {
    return kind == Kind.NAME && text.equals(name);
  }

  /// Describes the token for an error message.
  String describe() {
    return switch (kind) {
      case LITERAL -> "text";
      case OUTPUT -> "'<%='";
      case OUTPUT_END -> "'%>'";
      case STRING -> "a string";
      case CHARACTER -> "a character";
      case NAME, INTEGER, DECIMAL, SYMBOL -> "'" + text + "'";
      case END -> "the end of the template";
    };
  }
}
