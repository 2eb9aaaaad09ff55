package dev.verdigris.consul;

import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Parses JSON into maps, lists and scalars, and serializes the string arrays and objects that the
/// tables store.
final class Json {

  private Json() {}

  /// @throws IOException if the input is not exactly one complete JSON value
  static @Nullable Object parse(byte[] json) throws IOException {
    try {
      return JsonTrees.parseFirst(json);
    } catch (JacksonException malformed) {
      throw new IOException("not JSON: " + JsonTrees.reasonOf(malformed), malformed);
    }
  }

  /// Returns the list in field `name`. Returns an empty list if the field is null or absent, which
  /// is how Consul encodes some empty lists.
  static List<?> list(Map<?, ?> json, String name) {
    return switch (json.get(name)) {
      case null -> List.of();
      case List<?> list -> list;
      case Object other -> throw new MalformedEntryException(name, other);
    };
  }

  static Map<?, ?> map(Map<?, ?> json, String name) {
    return switch (json.get(name)) {
      case null -> Map.of();
      case Map<?, ?> map -> map;
      case Object other -> throw new MalformedEntryException(name, other);
    };
  }

  /// Returns the string in field `name`, or an empty string if the field is null or absent.
  static String text(Map<?, ?> json, String name) {
    return json.get(name) == null ? "" : text(name, json.get(name));
  }

  static String text(String name, @Nullable Object value) {
    if (value instanceof String text) {
      return text;
    }
    throw new MalformedEntryException(name, value);
  }
}
