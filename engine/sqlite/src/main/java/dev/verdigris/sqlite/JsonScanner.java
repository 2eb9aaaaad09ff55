package dev.verdigris.sqlite;

import java.util.HexFormat;

/// A strict, incremental JSON scanner.
///
/// Sources: RFC 8259.
public final class JsonScanner {
  /// The same nesting limit as in SQLite's JSON functions.
  private static final int DEPTH_MAX = 1000;

  private static final String END = "unexpected end of input";

  private final String text;
  private int at;

  public JsonScanner(String text) {
    this.text = text;
  }

  /// Thrown when the text is not valid JSON.
  public static final class MalformedJsonException extends Exception {
    private static final long serialVersionUID = 1;

    public MalformedJsonException(String message) {
      super(message, null, false, false);
    }
  }

  /// Returns whether the entire text is a single JSON value.
  public static boolean isJson(String text) {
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
  public char peek() {
    while (at < text.length() && isWhitespace(text.charAt(at))) {
      at++;
    }
    return at < text.length() ? text.charAt(at) : 0;
  }

  public boolean accept(char expected) {
    if (peek() != expected || at == text.length()) {
      return false;
    }
    at++;
    return true;
  }

  public void require(char expected) throws MalformedJsonException {
    if (!accept(expected)) {
      throw malformed(at == text.length() ? END : "'" + expected + "' was expected");
    }
  }

  public void end() throws MalformedJsonException {
    if (peek() != 0 || at < text.length()) {
      throw malformed("trailing characters");
    }
  }

  /// Consumes a value and returns its source text.
  public String value() throws MalformedJsonException {
    peek();
    int from = at;
    value(0);
    return text.substring(from, at);
  }

  private void value(int depth) throws MalformedJsonException {
    if (depth > DEPTH_MAX) {
      throw malformed("nested too deep");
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
      throw malformed("a value was expected");
    }
    at += word.length();
  }

  private void number() throws MalformedJsonException {
    if (at == text.length()) {
      throw malformed(END);
    }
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
      throw malformed("a value was expected");
    }
  }

  /// Consumes a string and returns its unescaped content.
  public String string() throws MalformedJsonException {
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
        throw malformed("control character in a string");
      }
      content.append(character == '\\' ? escaped() : character);
    }
    require('"');
    return content.toString();
  }

  private char escaped() throws MalformedJsonException {
    char letter = next();
    return switch (letter) {
      case '"', '\\', '/' -> letter;
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> hex();
      default -> throw malformed("unknown escape");
    };
  }

  private char hex() throws MalformedJsonException {
    for (int i = 0; i < 4; i++) {
      if (!HexFormat.isHexDigit(next())) {
        at--;
        throw malformed("bad \\u escape");
      }
    }
    return (char) HexFormat.fromHexDigits(text, at - 4, at);
  }

  private char next() throws MalformedJsonException {
    if (at == text.length()) {
      throw malformed(END);
    }
    return text.charAt(at++);
  }

  /// Returns an exception that gives the current position.
  MalformedJsonException malformed(String reason) {
    return new MalformedJsonException("malformed JSON at character " + at + ": " + reason);
  }

  private static boolean isWhitespace(char character) {
    return character == ' ' || character == '\t' || character == '\n' || character == '\r';
  }
}
