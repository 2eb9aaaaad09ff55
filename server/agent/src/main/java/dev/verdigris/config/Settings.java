package dev.verdigris.config;

import dev.verdigris.component.config.Setting;
import dev.verdigris.config.ConfigSchema.Place;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.tomlj.TomlArray;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;

/// The raw settings, indexed by the key that they resolve to. The file is added first, and the
/// overrides after it.
final class Settings {
  private final Map<Place, Setting> byPlace = new LinkedHashMap<>();
  private final Set<List<String>> tables = new LinkedHashSet<>();
  private final List<Setting> unknown = new ArrayList<>();
  private final List<Problem> problems = new ArrayList<>();
  private final ConfigSchema schema;
  private final String fileName;

  /// @param fileName the name of the configuration file, for messages
  Settings(ConfigSchema schema, String fileName) {
    this.schema = schema;
    this.fileName = fileName;
  }

  ConfigSchema schema() {
    return schema;
  }

  String fileName() {
    return fileName;
  }

  /// Adds every value in the file.
  void addFile(TomlTable toml) {
    addTable(toml, List.of());
  }

  private void addTable(TomlTable table, List<String> path) {
    tables.add(path);
    for (Map.Entry<String, Object> entry : table.entrySet()) {
      TomlPosition position = table.inputPositionOf(List.of(entry.getKey()));
      add(entry.getValue(), below(path, entry.getKey()), position == null ? 0 : position.line());
    }
  }

  private void add(Object value, List<String> path, int line) {
    if (value instanceof TomlTable inner) {
      addTable(inner, path);
    } else if (value instanceof TomlArray array
        && array.size() > 0
        && array.toList().stream().allMatch(TomlTable.class::isInstance)) {
      for (int i = 0; i < array.size(); i++) {
        addTable(array.getTable(i), below(path, String.valueOf(i)));
      }
    } else {
      addLeaf(setting(value, String.join(".", path), line), path);
    }
  }

  private Setting setting(Object value, String name, int line) {
    Object read = value;
    if (value instanceof TomlArray array) {
      var elements = new ArrayList<Setting>();
      for (int i = 0; i < array.size(); i++) {
        elements.add(setting(array.get(i), name, array.inputPositionOf(i).line()));
      }
      read = List.copyOf(elements);
    }
    return new Setting(read, name, fileName + " line " + line, line);
  }

  private static List<String> below(List<String> path, String name) {
    var longer = new ArrayList<>(path);
    longer.add(name);
    return List.copyOf(longer);
  }

  private void addLeaf(Setting setting, List<String> path) {
    Place place = placeOf(setting, path);
    if (place == null) {
      return;
    }
    Setting before = byPlace.putIfAbsent(place, setting);
    if (before != null) {
      refuse(
          setting,
          place.path()
              + " is set twice, at "
              + before.origin()
              + " and at "
              + setting.origin()
              + " as "
              + setting.name()
              + ": remove one");
    }
  }

  /// Sets a key, replacing any previous value.
  void override(Setting setting, List<String> path) {
    Place place = placeOf(setting, path);
    if (place != null) {
      byPlace.put(place, setting);
    }
  }

  /// Resolves a path to its key. If there is none, records the setting as unknown or invalid and
  /// returns null.
  private @Nullable Place placeOf(Setting setting, List<String> path) {
    Place place = schema.at(path).orElse(null);
    if (place == null && schema.isTable(path)) {
      refuse(
          setting,
          setting.name()
              + " ("
              + setting.origin()
              + ") is a section: write ["
              + setting.name()
              + "] on its own line, followed by its keys");
    } else if (place == null) {
      unknown.add(setting);
    }
    return place;
  }

  void refuse(Setting setting, String problem) {
    problems.add(new Problem(setting.line(), problem));
  }

  /// Returns every key that has a value.
  List<Place> places() {
    return List.copyOf(byPlace.keySet());
  }

  /// Returns the value of a key that [#keys] lists.
  Setting get(Place place) {
    return Objects.requireNonNull(byPlace.get(place));
  }

  void put(Place place, Setting setting) {
    byPlace.put(place, setting);
  }

  @Nullable Setting at(Place place) {
    return byPlace.get(place);
  }

  /// Returns the settings whose keys are unknown.
  List<Setting> unknown() {
    return unknown;
  }

  /// Returns the errors that do not depend on the type of a value, such as duplicate keys.
  List<Problem> problems() {
    return problems;
  }

  /// Returns whether a table, or any key in it, is present.
  boolean has(String table) {
    return tables.stream().anyMatch(path -> isBelow(path, table, 0))
        || byPlace.keySet().stream().anyMatch(place -> ConfigSchema.isIn(table, place.path()));
  }

  /// Returns the user-defined names in a table: those that match the `*` of `table.*`.
  List<String> names(String table) {
    var names = new LinkedHashSet<String>();
    tables.stream()
        .filter(path -> isBelow(path, table, 1) && !schema.isNamedByUs(path))
        .forEach(path -> names.add(path.getLast()));
    byPlace.keySet().stream()
        .filter(place -> place.key().path().startsWith(table + ".*"))
        .forEach(place -> names.add(place.name()));
    return List.copyOf(names);
  }

  private static boolean isBelow(List<String> path, String table, int depth) {
    return path.size() == ConfigSchema.parts(table).size() + depth
        && ConfigSchema.isIn(table, String.join(".", path));
  }
}
