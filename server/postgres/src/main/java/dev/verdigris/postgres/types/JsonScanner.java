package dev.verdigris.postgres.types;

/// A strict, incremental JSON scanner.
///
/// Sources: RFC 8259.
final class JsonScanner {
  /// The same nesting limit as in SQLite's JSON functions.
  private static final int DEPTH_MAX = 1000;

  private final String text;
  private int at;

  JsonScanner(String text) {
    this.text = text;
  }

  /// Thrown when the text is not valid JSON.
  static final class MalformedJsonException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedJsonException() {
      super(null, null, false, false);
    }
  }

  /// Returns whether the entire text is a single JSON value.
  static boolean isJson(String text) {
    try {
      var scanner = new JsonScanner(text);
      scanner.value();
      scanner.end();
      return true;
    } catch (MalformedJsonException _) {
      return false;
    }
  }

  /// Skips whitespace and returns the next character without consuming it; 0 at the end.
  char peek() {
    while (at < text.length() && isWhitespace(text.charAt(at))) {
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

  void require(char expected) throws MalformedJsonException {
    if (!accept(expected)) {
      throw new MalformedJsonException();
    }
  }

  void end() throws MalformedJsonException {
    if (peek() != 0 || at < text.length()) {
      throw new MalformedJsonException();
    }
  }

  /// Consumes a value and returns its source text.
  String value() throws MalformedJsonException {
    peek();
    int from = at;
    value(0);
    return text.substring(from, at);
  }

  private void value(int depth) throws MalformedJsonException {
    if (depth > DEPTH_MAX) {
      throw new MalformedJsonException();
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

  private void word(String word) throws MalformedJsonException {
    if (!text.startsWith(word, at)) {
      throw new MalformedJsonException();
    }
    at += word.length();
  }

  private void number() throws MalformedJsonException {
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

  private void digits() throws MalformedJsonException {
    int from = at;
    while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
      at++;
    }
    if (at == from) {
      throw new MalformedJsonException();
    }
  }

  /// Consumes a string and returns its unescaped content.
  String string() throws MalformedJsonException {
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
        throw new MalformedJsonException();
      }
      content.append(character == '\\' ? escaped() : character);
    }
    require('"');
    return content.toString();
  }

  private char escaped() throws MalformedJsonException {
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
          throw new MalformedJsonException();
        }
        at += 4;
        yield (char) Integer.parseInt(text, at - 4, at, 16);
      }
      default -> throw new MalformedJsonException();
    };
  }

  private static boolean isWhitespace(char character) {
    return character == ' ' || character == '\t' || character == '\n' || character == '\r';
  }
}
