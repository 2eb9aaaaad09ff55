package dev.verdigris.sqlite;

import dev.verdigris.sqlite.JsonScanner.MalformedJsonException;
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

  private JsonText() {}

  /// @throws IllegalArgumentException if `text` is not exactly one JSON value
  public static @Nullable Object parse(String text) {
    var json = new JsonScanner(text);
    try {
      Object value = value(json, 1);
      json.end();
      return value;
    } catch (MalformedJsonException malformed) {
      throw new IllegalArgumentException(malformed.getMessage(), malformed);
    }
  }

  private static @Nullable Object value(JsonScanner json, int depth) throws MalformedJsonException {
    if (json.accept('{')) {
      return object(json, depth);
    }
    if (json.accept('[')) {
      return array(json, depth);
    }
    if (json.peek() == '"') {
      return json.string();
    }
    String literal = json.value();
    return switch (literal) {
      case "true" -> true;
      case "false" -> false;
      case "null" -> null;
      default -> number(json, literal);
    };
  }

  private static Map<String, @Nullable Object> object(JsonScanner json, int depth)
      throws MalformedJsonException {
    requireDepth(json, depth);
    var members = new LinkedHashMap<String, @Nullable Object>();
    if (!json.accept('}')) {
      do {
        String key = json.string();
        json.require(':');
        members.put(key, value(json, depth + 1));
      } while (json.accept(','));
      json.require('}');
    }
    return members;
  }

  private static List<@Nullable Object> array(JsonScanner json, int depth)
      throws MalformedJsonException {
    requireDepth(json, depth);
    var elements = new ArrayList<@Nullable Object>();
    if (!json.accept(']')) {
      do {
        elements.add(value(json, depth + 1));
      } while (json.accept(','));
      json.require(']');
    }
    return elements;
  }

  private static void requireDepth(JsonScanner json, int depth) throws MalformedJsonException {
    if (depth > NESTING_MAX) {
      throw json.malformed("nested too deep");
    }
  }

  private static Object number(JsonScanner json, String literal) throws MalformedJsonException {
    if (literal.length() > NUMBER_CHARACTERS_MAX) {
      throw json.malformed("the number is too long");
    }
    boolean isInteger = literal.chars().noneMatch(c -> c == '.' || c == 'e' || c == 'E');
    return isInteger ? new BigInteger(literal) : Double.valueOf(literal) + 0.0; // normalizes -0.0
  }
}
