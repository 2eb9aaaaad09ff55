package dev.verdigris.postgres.types;

import dev.verdigris.sqlite.JsonScanner;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/// Parses and prints `jsonb`, and splits `json` without changing its text.
///
/// A `jsonb` value is a [Map] in [#KEY_ORDER], a [List], a [String], a [BigDecimal], a [Boolean]
/// or [#NULL].
public final class JsonValues {
  /// JSON's `null`, as opposed to SQL's.
  public static final Object NULL = Constant.NULL;

  /// PostgreSQL stores shorter keys first.
  public static final Comparator<String> KEY_ORDER =
      Comparator.comparing(
          (String key) -> key.getBytes(StandardCharsets.UTF_8),
          Comparator.<byte[]>comparingInt(bytes -> bytes.length)
              .thenComparing(Arrays::compareUnsigned));

  private enum Constant {
    NULL
  }

  /// A member of an object or, with an empty key, an element of an array.
  ///
  /// @param json the value as it was written
  public record Member(String key, String json) {}

  private JsonValues() {}

  /// @throws InvalidValueException if the text is not JSON
  public static Object parse(String text) {
    requireValid(text); // also limits the depth
    try {
      return value(new JsonScanner(text));
    } catch (JsonScanner.MalformedJsonException _) {
      throw malformed(text);
    }
  }

  /// @throws InvalidValueException if the text is not JSON
  public static void requireValid(String text) {
    if (!JsonScanner.isJson(text)) {
      throw malformed(text);
    }
  }

  private static InvalidValueException malformed(String text) {
    return InvalidValueException.syntax(PgType.JSON, text);
  }

  private static Object value(JsonScanner json) throws JsonScanner.MalformedJsonException {
    if (json.accept('{')) {
      var members = new TreeMap<String, Object>(KEY_ORDER);
      while (!json.accept('}')) {
        String key = string(json);
        json.require(':');
        members.put(key, value(json));
        json.accept(',');
      }
      return members;
    }
    if (json.accept('[')) {
      var elements = new ArrayList<Object>();
      while (!json.accept(']')) {
        elements.add(value(json));
        json.accept(',');
      }
      return elements;
    }
    if (json.peek() == '"') {
      return string(json);
    }
    String literal = json.value();
    return switch (literal) {
      case "null" -> NULL;
      case "true" -> true;
      case "false" -> false;
      default -> TextValues.decimal(literal);
    };
  }

  private static String string(JsonScanner json) throws JsonScanner.MalformedJsonException {
    String text = json.string();
    if (text.indexOf(0) >= 0) {
      throw new InvalidValueException(
          "22P05", "unsupported Unicode escape sequence: text cannot contain U+0000");
    }
    return text;
  }

  /// Returns the members of an object or the elements of an array in the order in which they were
  /// written. A scalar has none.
  public static List<Member> members(String text) {
    var json = new JsonScanner(text);
    var members = new ArrayList<Member>();
    boolean isObject = json.accept('{');
    if (!isObject && !json.accept('[')) {
      return members;
    }
    try {
      while (!json.accept(isObject ? '}' : ']')) {
        String key = isObject ? string(json) : "";
        json.accept(':');
        members.add(new Member(key, json.value()));
        json.accept(',');
      }
    } catch (JsonScanner.MalformedJsonException _) {
      throw malformed(text);
    }
    return members;
  }

  /// Prints a value as PostgreSQL prints `jsonb`.
  public static String print(Object value) {
    return switch (value) {
      case Map<?, ?> members -> {
        var text = new StringJoiner(", ", "{", "}");
        members.forEach(
            (key, member) -> text.add(quote(String.valueOf(key)) + ": " + print(member)));
        yield text.toString();
      }
      case List<?> elements -> {
        var text = new StringJoiner(", ", "[", "]");
        elements.forEach(element -> text.add(print(element)));
        yield text.toString();
      }
      case String text -> quote(text);
      case BigDecimal number -> number.toPlainString();
      case Boolean flag -> flag.toString();
      default -> "null";
    };
  }

  /// Returns a JSON string.
  public static String quote(String text) {
    var json = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      int escape = "\"\\\b\f\n\r\t".indexOf(c);
      if (escape >= 0) {
        json.append('\\').append("\"\\bfnrt".charAt(escape));
      } else if (c < ' ') {
        json.append('\\').append('u').append(HexFormat.of().toHexDigits(c));
      } else {
        json.append(c);
      }
    }
    return json.append('"').toString();
  }
}
