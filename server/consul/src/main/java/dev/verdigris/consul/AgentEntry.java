package dev.verdigris.consul;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A service or check as the Consul agent lists it. Each accessor throws [MalformedEntryException] if the
/// field has another type, so that a damaged entry never replaces a row. A null or absent field is empty,
/// which is how Consul encodes some empty values.
record AgentEntry(Map<?, ?> fields) {
  @Nullable Object get(String name) {
    return fields.get(name);
  }

  String text(String name) {
    return get(name) == null ? "" : requireText(name, get(name));
  }

  List<String> texts(String name) {
    return switch (get(name)) {
      case null -> List.of();
      case List<?> list -> list.stream().map(each -> requireText(name, each)).toList();
      case Object other -> throw new MalformedEntryException(name, other);
    };
  }

  SortedMap<String, String> textsByKey(String name) {
    var texts = new TreeMap<String, String>();
    switch (get(name)) {
      case null -> {}
      case Map<?, ?> map ->
          map.forEach(
              (key, each) -> texts.put(String.valueOf(key), requireText(name + "." + key, each)));
      case Object other -> throw new MalformedEntryException(name, other);
    }
    return texts;
  }

  private static String requireText(String name, @Nullable Object value) {
    if (value instanceof String text) {
      return text;
    }
    throw new MalformedEntryException(name, value);
  }
}
