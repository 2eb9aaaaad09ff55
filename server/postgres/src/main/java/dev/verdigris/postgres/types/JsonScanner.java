package dev.verdigris.postgres.types;

/// Reads JSON strictly by its standard, piece by piece.
///
/// Sources: RFC 8259.
final class JsonScanner {
  /// As deep as SQLite's functions go.
  private static final int DEPTH_MAX = 1000;

  private final String text;
  private int at;

  JsonScanner(String text) {
    this.text = text;
  }

  /// Text that is no JSON.
  static final class Malformed extends Exception {
    private static final long serialVersionUID = 1;

    Malformed() {
      super(null, null, false, false);
    }
  }

  /// Whether all of it is one value.
  static boolean isJson(String text) {
    try {
      var scanner = new JsonScanner(text);
      scanner.value();
      scanner.end();
      return true;
    } catch (Malformed _) {
      return false;
    }
  }

  /// The next character that is not a blank, which stays; 0 at the end.
  char peek() {
    while (at < text.length() && isBlank(text.charAt(at))) {
      at++;
    }
    return at < text.length() ? text.charAt(at) : 0;
  }

  boolean accept(char expected) {
    if (peek() != expected || at == text.length()) {
      return false;
    }
    at++;
    return true;
  }

  void require(char expected) throws Malformed {
    if (!accept(expected)) {
      throw new Malformed();
    }
  }

  void end() throws Malformed {
    if (peek() != 0 || at < text.length()) {
      throw new Malformed();
    }
  }

  /// Passes a value and returns it as it is written.
  String value() throws Malformed {
    peek();
    int from = at;
    value(0);
    return text.substring(from, at);
  }

  private void value(int depth) throws Malformed {
    if (depth > DEPTH_MAX) {
      throw new Malformed();
    }
    switch (peek()) {
      case '{' -> {
        at++;
        if (!accept('}')) {
          do {
            string();
            require(':');
            value(depth + 1);
          } while (accept(','));
          require('}');
        }
      }
      case '[' -> {
        at++;
        if (!accept(']')) {
          do {
            value(depth + 1);
          } while (accept(','));
          require(']');
        }
      }
      case '"' -> string();
      case 't' -> word("true");
      case 'f' -> word("false");
      case 'n' -> word("null");
      default -> number();
    }
  }

  private void word(String word) throws Malformed {
    if (!text.startsWith(word, at)) {
      throw new Malformed();
    }
    at += word.length();
  }

  private void number() throws Malformed {
    accept('-');
    if (at < text.length() && text.charAt(at) == '0') {
      at++;
    } else {
      digits();
    }
    if (at < text.length() && text.charAt(at) == '.') {
      at++;
      digits();
    }
    if (at < text.length() && (text.charAt(at) == 'e' || text.charAt(at) == 'E')) {
      at++;
      if (at < text.length() && (text.charAt(at) == '+' || text.charAt(at) == '-')) {
        at++;
      }
      digits();
    }
  }

  private void digits() throws Malformed {
    int from = at;
    while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
      at++;
    }
    if (at == from) {
      throw new Malformed();
    }
  }

  /// Passes a string and returns what it stands for.
  String string() throws Malformed {
    require('"');
    int from = at;
    while (at < text.length()
        && text.charAt(at) != '"'
        && text.charAt(at) != '\\'
        && text.charAt(at) >= ' ') {
      at++;
    }
    if (at < text.length() && text.charAt(at) == '"') {
      return text.substring(from, at++);
    }
    var content = new StringBuilder().append(text, from, at);
    while (at < text.length() && text.charAt(at) != '"') {
      char character = text.charAt(at++);
      if (character < ' ') {
        throw new Malformed();
      }
      content.append(character == '\\' ? escaped() : character);
    }
    require('"');
    return content.toString();
  }

  private char escaped() throws Malformed {
    char letter = at < text.length() ? text.charAt(at++) : 0;
    return switch (letter) {
      case '"', '\\', '/' -> letter;
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> {
        if (at + 4 > text.length() || !text.substring(at, at + 4).matches("[0-9a-fA-F]{4}")) {
          throw new Malformed();
        }
        at += 4;
        yield (char) Integer.parseInt(text, at - 4, at, 16);
      }
      default -> throw new Malformed();
    };
  }

  private static boolean isBlank(char character) {
    return character == ' ' || character == '\t' || character == '\n' || character == '\r';
  }
}
