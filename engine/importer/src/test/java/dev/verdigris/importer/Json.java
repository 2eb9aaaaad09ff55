package dev.verdigris.importer;

import dev.verdigris.jsontree.JsonTree;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads JSON test vectors and casts their values to the expected types.
final class Json {
  private Json() {}

  static Map<String, Object> object(byte[] utf8) {
    return map(JsonTree.parse(utf8));
  }

  @SuppressWarnings("unchecked")
  static Map<String, Object> map(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return (Map<String, Object>) map;
    }
    throw new IllegalArgumentException("no object: " + value);
  }

  @SuppressWarnings("unchecked")
  static List<Object> list(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return (List<Object>) list;
    }
    throw new IllegalArgumentException("no array: " + value);
  }

  static List<String> strings(@Nullable Object value) {
    return list(value).stream().map(String.class::cast).toList();
  }

  static long number(@Nullable Object value) {
    if (value instanceof Long number) {
      return number;
    }
    throw new IllegalArgumentException("no number: " + value);
  }

  static String string(@Nullable Object value) {
    if (value instanceof String string) {
      return string;
    }
    throw new IllegalArgumentException("no string: " + value);
  }
}
