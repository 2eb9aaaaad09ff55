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

/// All that was set, by the key that is meant: from the file, then from what overrides it.
final class Settings {
  private final Map<Place, Setting> byPlace = new LinkedHashMap<>();
  private final Set<List<String>> tables = new LinkedHashSet<>();
  private final List<Setting> unknown = new ArrayList<>();
  private final List<Problem> problems = new ArrayList<>();
  private final ConfigSchema schema;
  private final String fileName;

  /// @param fileName of the configuration file, for messages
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

  /// Adds every leaf of the file.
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

  /// Sets a key, whatever it was before.
  void override(Setting setting, List<String> path) {
    Place place = placeOf(setting, path);
    if (place != null) {
      byPlace.put(place, setting);
    }
  }

  /// Notes what is no key.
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
              + "] in a line of its own, and its keys below");
    } else if (place == null) {
      unknown.add(setting);
    }
    return place;
  }

  void refuse(Setting setting, String problem) {
    problems.add(new Problem(setting.line(), problem));
  }

  /// Every place that has a value.
  List<Place> places() {
    return List.copyOf(byPlace.keySet());
  }

  /// The value of one of the [#places].
  Setting get(Place place) {
    return Objects.requireNonNull(byPlace.get(place));
  }

  void put(Place place, Setting setting) {
    byPlace.put(place, setting);
  }

  @Nullable Setting at(Place place) {
    return byPlace.get(place);
  }

  /// What was set and is no key.
  List<Setting> unknown() {
    return unknown;
  }

  /// What is wrong whatever the values are.
  List<Problem> problems() {
    return problems;
  }

  /// Whether a table is there, or any key in it.
  boolean has(String table) {
    return tables.stream().anyMatch(path -> isBelow(path, table, 0))
        || byPlace.keySet().stream().anyMatch(place -> ConfigSchema.isIn(table, place.path()));
  }

  /// What users have named in a table: the names that stand for the `*` of `table.*`.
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
