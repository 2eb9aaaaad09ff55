package dev.verdigris.script;

/// The smallest part of a template that means something.
///
/// @param text the symbol, the name, the text, or the digits
/// @param beginsTag whether a tag began or ended just before it, which ends a statement as `;` does
record Token(Kind kind, String text, Position at, boolean beginsTag) {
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

  /// As errors name it.
  String described() {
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
