package dev.verdigris.admin;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads fields from parsed JSON. A missing field has a default value, because the other side may
/// be of another release.
public final class JsonFields {
  private JsonFields() {}

  /// Returns the value at a path of object keys, or null if there is none.
  public static @Nullable Object at(@Nullable Object json, String... path) {
    Object value = json;
    for (String key : path) {
      value = value instanceof Map<?, ?> object ? object.get(key) : null;
    }
    return value;
  }

  public static long number(@Nullable Object json, String key) {
    return at(json, key) instanceof Number number ? number.longValue() : 0;
  }

  public static boolean flag(@Nullable Object json, String key) {
    return Boolean.TRUE.equals(at(json, key));
  }

  /// Returns the objects in a JSON array, or none if `json` is not an array.
  public static List<Map<?, ?>> objects(@Nullable Object json) {
    return json instanceof List<?> list
        ? list.stream()
            .filter(Map.class::isInstance)
            .<Map<?, ?>>map(each -> (Map<?, ?>) each)
            .toList()
        : List.of();
  }

  public static String text(@Nullable Object json, String key) {
    return at(json, key) instanceof String text ? text : "";
  }

  public static List<String> texts(@Nullable Object json, String key) {
    return at(json, key) instanceof List<?> list
        ? list.stream().map(String::valueOf).toList()
        : List.of();
  }

  /// Returns a mutable copy of a JSON object, or an empty map if `json` is not an object.
  public static Map<String, @Nullable Object> entries(@Nullable Object json) {
    var entries = new LinkedHashMap<String, @Nullable Object>();
    if (json instanceof Map<?, ?> object) {
      object.forEach((key, value) -> entries.put(String.valueOf(key), value));
    }
    return entries;
  }

  public static double real(@Nullable Object json, String key) {
    return at(json, key) instanceof Number number ? number.doubleValue() : 0;
  }

  public static @Nullable String textOrNull(@Nullable Object json, String key) {
    return at(json, key) instanceof String text ? text : null;
  }

  public static @Nullable Long numberOrNull(@Nullable Object json, String key) {
    return at(json, key) instanceof Number number ? number.longValue() : null;
  }

  public static @Nullable Integer intOrNull(@Nullable Object json, String key) {
    return at(json, key) instanceof Number number ? number.intValue() : null;
  }

  public static @Nullable Double realOrNull(@Nullable Object json, String key) {
    return at(json, key) instanceof Number number ? number.doubleValue() : null;
  }

  public static @Nullable Boolean flagOrNull(@Nullable Object json, String key) {
    return at(json, key) instanceof Boolean flag ? flag : null;
  }

  public static @Nullable List<String> textsOrNull(@Nullable Object json, String key) {
    return at(json, key) instanceof List ? texts(json, key) : null;
  }

  public static <T> @Nullable T objectOrNull(
      @Nullable Object json, String key, Function<Object, T> reader) {
    Object value = at(json, key);
    return value == null ? null : reader.apply(value);
  }

  /// @throws MissingFieldException if the field is absent or null
  public static Object required(@Nullable Object json, String key) {
    Object value = at(json, key);
    if (value == null) {
      throw new MissingFieldException(key);
    }
    return value;
  }

  /// Reads each element of the array in a field.
  public static <T> List<T> list(@Nullable Object json, String key, Function<Object, T> reader) {
    return elements(at(json, key), reader);
  }

  /// Reads each element of an array, or none if `json` is not an array.
  public static <T> List<T> elements(@Nullable Object json, Function<Object, T> reader) {
    return json instanceof List<?> list ? list.stream().map(reader).toList() : List.of();
  }

  /// Reads a field that holds an object whose keys are data, such as table names.
  ///
  /// @param reader receives that object and one of its keys
  public static <T extends @Nullable Object> Map<String, T> map(
      @Nullable Object json, String key, BiFunction<Object, String, T> reader) {
    Map<String, @Nullable Object> object = entries(at(json, key));
    var values = new LinkedHashMap<String, T>();
    for (String name : object.keySet()) {
      values.put(name, reader.apply(object, name));
    }
    return values;
  }
}
