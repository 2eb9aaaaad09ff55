package dev.verdigris.postgres.functions;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.JsonText;
import dev.verdigris.json.RealText;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionResult;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts between JSON text and the object model of [JsonText]. PostgreSQL arrays are stored as
/// JSON text too.
final class Json {
  private Json() {}

  /// Returns the elements of an array written as JSON or as a PostgreSQL literal such as `{1,2}`.
  static List<@Nullable Object> array(String text) {
    String json =
        !text.startsWith("{")
            ? text
            : Casts.read(Objects.requireNonNull(PgType.ofName("text[]")), text).toString();
    if (JsonText.parse(json) instanceof List<?> elements) {
      @SuppressWarnings("unchecked") // a parsed JSON array contains only JSON values
      var list = (List<@Nullable Object>) elements;
      return list;
    }
    throw new IllegalArgumentException("malformed array literal: \"" + text + '"');
  }

  static List<@Nullable Object> array(Arguments arguments, int index) {
    return array(Registrar.string(arguments, index));
  }

  /// Converts an argument to an array element.
  static @Nullable Object value(Arguments arguments, int index) {
    return switch (arguments.type(index)) {
      case NULL -> null;
      case INTEGER -> arguments.longAt(index);
      case FLOAT -> arguments.doubleAt(index);
      case TEXT, BLOB -> arguments.textAt(index);
    };
  }

  /// Sets the result to a SQLite value. Arrays and objects are returned as JSON text.
  static void put(@Nullable Object value, FunctionResult result) {
    switch (value) {
      case null -> result.setNull();
      case Boolean flag -> result.setLong(flag ? 1 : 0);
      case Long number -> result.setLong(number);
      case Number number -> result.setDouble(number.doubleValue());
      case String text -> result.setText(text);
      default -> result.setText(text(value));
    }
  }

  static String text(@Nullable Object value) {
    var json = new JsonBytes();
    write(value, json);
    return new String(json.array(), 0, json.length(), StandardCharsets.UTF_8);
  }

  private static void write(@Nullable Object value, JsonBytes json) {
    switch (value) {
      case null -> json.raw("null");
      case String text -> json.string(text);
      case Double number -> json.raw(RealText.of(number));
      case List<?> elements -> {
        json.raw('[');
        for (int i = 0; i < elements.size(); i++) {
          json.raw(i == 0 ? "" : ",");
          write(elements.get(i), json);
        }
        json.raw(']');
      }
      case Map<?, ?> members -> {
        json.raw('{');
        String comma = "";
        for (Map.Entry<?, ?> member : members.entrySet()) {
          json.raw(comma).string(String.valueOf(member.getKey())).raw(':');
          write(member.getValue(), json);
          comma = ",";
        }
        json.raw('}');
      }
      default -> json.raw(value.toString());
    }
  }
}
