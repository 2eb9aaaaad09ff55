package dev.verdigris.admin;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
}
