package dev.verdigris.config;

import dev.verdigris.component.config.Setting;
import dev.verdigris.config.ConfigSchema.ResolvedKey;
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
  private final Map<ResolvedKey, Setting> byKey = new LinkedHashMap<>();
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
      add(
          entry.getValue(),
          childPath(path, entry.getKey()),
          position == null ? 0 : position.line());
    }
  }

  private void add(Object value, List<String> path, int line) {
    if (value instanceof TomlTable inner) {
      addTable(inner, path);
    } else if (value instanceof TomlArray array
        && array.size() > 0
        && array.toList().stream().allMatch(TomlTable.class::isInstance)) {
      for (int i = 0; i < array.size(); i++) {
        addTable(array.getTable(i), childPath(path, String.valueOf(i)));
      }
    } else {
      addLeaf(setting(value, String.join(".", path), line), path);
    }
  }

  private Setting setting(Object value, String name, int line) {
    Object converted = value;
    if (value instanceof TomlArray array) {
      var elements = new ArrayList<Setting>();
      for (int i = 0; i < array.size(); i++) {
        elements.add(setting(array.get(i), name, array.inputPositionOf(i).line()));
      }
      converted = List.copyOf(elements);
    }
    return new Setting(converted, name, fileName + " line " + line, line);
  }

  private static List<String> childPath(List<String> path, String name) {
    var child = new ArrayList<>(path);
    child.add(name);
    return List.copyOf(child);
  }

  private void addLeaf(Setting setting, List<String> path) {
    ResolvedKey resolved = resolve(setting, path);
    if (resolved == null) {
      return;
    }
    Setting previous = byKey.putIfAbsent(resolved, setting);
    if (previous != null) {
      reject(
          setting,
          resolved.path()
              + " is set twice, at "
              + previous.origin()
              + " and at "
              + setting.origin()
              + " as "
              + setting.name()
              + ": remove one");
    }
  }

  /// Sets a key, replacing any previous value.
  void override(Setting setting, List<String> path) {
    ResolvedKey resolved = resolve(setting, path);
    if (resolved != null) {
      byKey.put(resolved, setting);
    }
  }

  /// Resolves a path to its key. If there is none, records the setting as unknown or invalid and
  /// returns null.
  private @Nullable ResolvedKey resolve(Setting setting, List<String> path) {
    ResolvedKey resolved = schema.resolve(path).orElse(null);
    if (resolved == null && schema.isTable(path)) {
      reject(
          setting,
          setting.name()
              + " ("
              + setting.origin()
              + ") is a section: write ["
              + setting.name()
              + "] on its own line, followed by its keys");
    } else if (resolved == null) {
      unknown.add(setting);
    }
    return resolved;
  }

  void reject(Setting setting, String problem) {
    problems.add(new Problem(setting.line(), problem));
  }

  /// Returns every key that has a value.
  List<ResolvedKey> keys() {
    return List.copyOf(byKey.keySet());
  }

  /// Returns the value of a key that [#keys] lists.
  Setting get(ResolvedKey resolved) {
    return Objects.requireNonNull(byKey.get(resolved));
  }

  void put(ResolvedKey resolved, Setting setting) {
    byKey.put(resolved, setting);
  }

  @Nullable Setting find(ResolvedKey resolved) {
    return byKey.get(resolved);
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
        || byKey.keySet().stream().anyMatch(resolved -> ConfigSchema.isIn(table, resolved.path()));
  }

  /// Returns the user-defined names in a table: those that match the `*` of `table.*`.
  List<String> names(String table) {
    var names = new LinkedHashSet<String>();
    tables.stream()
        .filter(path -> isBelow(path, table, 1) && !schema.isPredefinedTable(path))
        .forEach(path -> names.add(path.getLast()));
    byKey.keySet().stream()
        .filter(resolved -> resolved.key().path().startsWith(table + ".*"))
        .forEach(resolved -> names.add(resolved.name()));
    return List.copyOf(names);
  }

  private static boolean isBelow(List<String> path, String table, int depth) {
    return path.size() == ConfigSchema.parts(table).size() + depth
        && ConfigSchema.isIn(table, String.join(".", path));
  }
}
