package dev.verdigris.postgres.types;

/// Arrays as PostgreSQL writes them: `{1,NULL,"a b"}`, `{{1,2},{3,4}}`.
///
/// Sources: `array_in` and `array_out` in `src/backend/utils/adt/arrayfuncs.c` of PostgreSQL.
final class ArrayLiteral {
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

  /// @throws BadValue if it is none, or an element is none of its type
  static ArrayValue parse(PgType element, String text) {
    // [0:1]={1,2}: which index the first has, JSON does not know.
    int from = text.stripLeading().startsWith("[") ? text.indexOf('=') + 1 : 0;
    var literal = new ArrayLiteral(element, text.substring(from));
    if (!literal.accept('{')) {
      throw literal.malformed();
    }
    literal.elements();
    literal.skipBlanks();
    if (literal.at < literal.text.length()) {
      throw literal.malformed();
    }
    return literal.shape.whole();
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
          shape.add(plain());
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

  private Value plain() {
    var content = new StringBuilder();
    int significant = 0;
    boolean hasEscape = false;
    while (at < text.length() && ",{}\"".indexOf(text.charAt(at)) < 0) {
      boolean isEscape = text.charAt(at) == '\\';
      hasEscape |= isEscape;
      at += isEscape ? 1 : 0;
      char character = next();
      content.append(character);
      significant = isEscape || !isBlank(character) ? content.length() : significant;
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
    skipBlanks();
    if (at < text.length() && text.charAt(at) == expected) {
      at++;
      return true;
    }
    return false;
  }

  private void skipBlanks() {
    while (at < text.length() && isBlank(text.charAt(at))) {
      at++;
    }
  }

  private static boolean isBlank(char character) {
    return character == ' ' || character >= '\t' && character <= '\r';
  }

  private BadValue malformed() {
    return new BadValue(BadValue.BAD_TEXT, "malformed array literal: " + BadValue.quoted(text));
  }

  /// An element as it stands within an array: in quotes if it could be taken for something else.
  static String quoted(String element) {
    boolean isPlain =
        !element.isEmpty()
            && !element.equalsIgnoreCase(NULL)
            && element.chars().noneMatch(c -> ",{}\"\\".indexOf(c) >= 0 || isBlank((char) c));
    return isPlain ? element : '"' + element.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
