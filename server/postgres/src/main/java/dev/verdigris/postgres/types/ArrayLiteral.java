package dev.verdigris.postgres.types;

/// Parses and quotes PostgreSQL array literals: `{1,NULL,"a b"}`, `{{1,2},{3,4}}`.
///
/// Sources: `array_in` and `array_out` in PostgreSQL's `src/backend/utils/adt/arrayfuncs.c`.
public final class ArrayLiteral {
  private static final String NULL = "NULL";

  private final PgType element;
  private final String text;
  private final ArrayShape shape;
  private int at;

  private ArrayLiteral(PgType element, String text) {
    this.element = element;
    this.text = text;
    this.shape = new ArrayShape(text);
  }

  /// @throws InvalidValueException if the literal is malformed or an element is invalid for its
  ///     type
  static ArrayValue parse(PgType element, String text) {
    // Explicit bounds, as in [0:1]={1,2}, are dropped because JSON cannot represent them.
    int from = text.stripLeading().startsWith("[") ? text.indexOf('=') + 1 : 0;
    var literal = new ArrayLiteral(element, text.substring(from));
    if (!literal.accept('{')) {
      throw literal.malformed();
    }
    literal.elements();
    literal.skipWhitespace();
    if (literal.at < literal.text.length()) {
      throw literal.malformed();
    }
    return literal.shape.build();
  }

  private void elements() {
    shape.open();
    if (!accept('}')) {
      do {
        if (accept('{')) {
          elements();
        } else if (accept('"')) {
          shape.add(TextInput.read(element, quoted()));
        } else {
          shape.add(unquoted());
        }
      } while (accept(','));
      if (!accept('}')) {
        throw malformed();
      }
    }
    shape.close();
  }

  private String quoted() {
    var content = new StringBuilder();
    while (at < text.length() && text.charAt(at) != '"') {
      if (text.charAt(at) == '\\') {
        at++;
      }
      content.append(next());
    }
    next();
    return content.toString();
  }

  private Value unquoted() {
    var content = new StringBuilder();
    int significant = 0;
    boolean hasEscape = false;
    while (at < text.length() && ",{}\"".indexOf(text.charAt(at)) < 0) {
      boolean isEscape = text.charAt(at) == '\\';
      hasEscape |= isEscape;
      at += isEscape ? 1 : 0;
      char character = next();
      content.append(character);
      significant = isEscape || !isWhitespace(character) ? content.length() : significant;
    }
    if (significant == 0) {
      throw malformed();
    }
    String word = content.substring(0, significant);
    return !hasEscape && word.equalsIgnoreCase(NULL)
        ? Value.Null.NULL
        : TextInput.read(element, word);
  }

  private char next() {
    if (at == text.length()) {
      throw malformed();
    }
    return text.charAt(at++);
  }

  private boolean accept(char expected) {
    skipWhitespace();
    if (at < text.length() && text.charAt(at) == expected) {
      at++;
      return true;
    }
    return false;
  }

  private void skipWhitespace() {
    while (at < text.length() && isWhitespace(text.charAt(at))) {
      at++;
    }
  }

  private static boolean isWhitespace(char character) {
    return character == ' ' || character >= '\t' && character <= '\r';
  }

  private InvalidValueException malformed() {
    return new InvalidValueException(
        InvalidValueException.BAD_TEXT,
        "malformed array literal: " + InvalidValueException.quoted(text));
  }

  /// Formats an array element, with quotes if it would otherwise be ambiguous.
  public static String quoted(String element) {
    boolean isPlain =
        !element.isEmpty()
            && !element.equalsIgnoreCase(NULL)
            && element.chars().noneMatch(c -> ",{}\"\\".indexOf(c) >= 0 || isWhitespace((char) c));
    return isPlain ? element : '"' + element.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
