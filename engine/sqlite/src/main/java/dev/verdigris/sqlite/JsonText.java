package dev.verdigris.sqlite;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses short JSON documents, such as the arguments of a SQL function.
///
/// Values are maps, lists, strings, booleans, null, `BigInteger` for numbers without a fraction or
/// exponent, and `Double` for other numbers. If a key is repeated, the last value wins.
///
/// Sources: RFC 8259.
public final class JsonText {
  /// The maximum nesting depth of arrays and objects.
  static final int NESTING_MAX = 128;

  /// Limited because parsing a number takes time quadratic in its length.
  static final int NUMBER_CHARACTERS_MAX = 1_000;

  private final String text;
  private int position;
  private int depth;

  private JsonText(String text) {
    this.text = text;
  }

  /// @throws IllegalArgumentException if `text` is not exactly one JSON value
  public static @Nullable Object parse(String text) {
    var json = new JsonText(text);
    Object value = json.value();
    json.skipSpace();
    if (json.position < text.length()) {
      throw json.malformed("trailing characters");
    }
    return value;
  }

  private @Nullable Object value() {
    skipSpace();
    return switch (peek()) {
      case '{' -> object();
      case '[' -> array();
      case '"' -> string();
      case 't' -> literal("true", true);
      case 'f' -> literal("false", false);
      case 'n' -> literal("null", null);
      default -> number();
    };
  }

  private Map<String, @Nullable Object> object() {
    var members = new LinkedHashMap<String, @Nullable Object>();
    enter();
    if (!accept('}')) {
      do {
        skipSpace();
        String key = string();
        skipSpace();
        expect(':');
        members.put(key, value());
        skipSpace();
      } while (accept(','));
      expect('}');
    }
    depth--;
    return members;
  }

  private List<@Nullable Object> array() {
    var elements = new ArrayList<@Nullable Object>();
    enter();
    if (!accept(']')) {
      do {
        elements.add(value());
        skipSpace();
      } while (accept(','));
      expect(']');
    }
    depth--;
    return elements;
  }

  private void enter() {
    position++;
    if (++depth > NESTING_MAX) {
      throw malformed("nested too deep");
    }
    skipSpace();
  }

  private String string() {
    expect('"');
    var out = new StringBuilder();
    while (true) {
      char c = peek();
      position++;
      if (c == '"') {
        return out.toString();
      }
      if (c < 0x20) {
        throw malformed("control character in a string");
      }
      out.append(c == '\\' ? escape() : c);
    }
  }

  private char escape() {
    char c = peek();
    position++;
    return switch (c) {
      case '"', '\\', '/' -> c;
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> hex();
      default -> throw malformed("unknown escape");
    };
  }

  private char hex() {
    int code = 0;
    for (int i = 0; i < 4; i++, position++) {
      int digit = Character.digit(peek(), 16);
      if (digit < 0 || peek() > 'f') {
        throw malformed("bad \\u escape");
      }
      code = code << 4 | digit;
    }
    return (char) code;
  }

  private Object number() {
    int start = position;
    accept('-');
    if (!accept('0')) {
      digits();
    }
    boolean isInteger = true;
    if (accept('.')) {
      isInteger = false;
      digits();
    }
    if (accept('e') || accept('E')) {
      isInteger = false;
      if (!accept('+')) {
        accept('-');
      }
      digits();
    }
    if (position - start > NUMBER_CHARACTERS_MAX) {
      throw malformed("the number is too long");
    }
    String number = text.substring(start, position);
    return isInteger ? new BigInteger(number) : Double.valueOf(number) + 0.0; // normalizes -0.0
  }

  private void digits() {
    int start = position;
    while (position < text.length()
        && text.charAt(position) >= '0'
        && text.charAt(position) <= '9') {
      position++;
    }
    if (position == start) {
      throw malformed("a value was expected");
    }
  }

  private @Nullable Object literal(String word, @Nullable Object value) {
    if (!text.startsWith(word, position)) {
      throw malformed("a value was expected");
    }
    position += word.length();
    return value;
  }

  private void skipSpace() {
    while (position < text.length() && " \t\n\r".indexOf(text.charAt(position)) >= 0) {
      position++;
    }
  }

  private char peek() {
    if (position >= text.length()) {
      throw malformed("unexpected end of input");
    }
    return text.charAt(position);
  }

  private void expect(char expected) {
    if (peek() != expected) {
      throw malformed("'" + expected + "' was expected");
    }
    position++;
  }

  private boolean accept(char expected) {
    if (position < text.length() && text.charAt(position) == expected) {
      position++;
      return true;
    }
    return false;
  }

  private IllegalArgumentException malformed(String reason) {
    return new IllegalArgumentException("malformed JSON at character " + position + ": " + reason);
  }
}
