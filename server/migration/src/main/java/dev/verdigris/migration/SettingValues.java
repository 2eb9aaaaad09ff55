package dev.verdigris.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The scalar values of nested settings, by their dotted names, which are case-insensitive. A name
/// has several values if it is a list, or if it is set several times.
final class SettingValues {
  private final SortedMap<String, List<String>> values =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  void add(String name, @Nullable Object value) {
    switch (value) {
      case null -> {}
      case Map<?, ?> object -> object.forEach((key, member) -> add(name + "." + key, member));
      case List<?> list -> list.forEach(each -> add(name, each));
      default -> values.computeIfAbsent(name, _ -> new ArrayList<>()).add(value.toString());
    }
  }

  Set<String> names() {
    return values.keySet();
  }

  List<String> all(String name) {
    return values.getOrDefault(name, List.of());
  }

  /// Returns the last value of a name, or an empty string.
  String last(String name) {
    return all(name).isEmpty() ? "" : all(name).getLast();
  }

  /// Returns the last values of the members of an object, by their keys.
  SortedMap<String, String> members(String name) {
    var members = new TreeMap<String, String>();
    values
        .subMap(name + ".", name + "/")
        .forEach((key, all) -> members.put(key.substring(name.length() + 1), all.getLast()));
    return members;
  }
}
