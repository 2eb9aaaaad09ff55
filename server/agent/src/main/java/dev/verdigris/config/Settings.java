package dev.verdigris.config;

import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.config.ConfigSchema.ResolvedKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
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

/// The raw settings, indexed by the key that they resolve to. The files are added first, and the
/// overrides after them.
final class Settings {
  private final Map<ResolvedKey, Setting> byKey = new LinkedHashMap<>();
  private final Set<List<String>> tables = new LinkedHashSet<>();
  private final List<Setting> unknown = new ArrayList<>();
  private final List<Problem> problems = new ArrayList<>();
  private final ConfigSchema schema;
  private final String fileName;

  /// Where the sections of the configuration directory are, by [ResolvedKey#section].
  private final Map<String, String> sectionLocations = new HashMap<>();

  private String currentFile = "";
  private int linesBeforeFile;
  private int lastLine;

  /// @param fileName the name of the configuration file, for messages
  Settings(ConfigSchema schema, String fileName) {
    this.schema = schema;
    this.fileName = fileName;
  }

  ConfigSchema schema() {
    return schema;
  }

  /// Returns the section and file to which a missing key should be added, for messages.
  String locationFor(ResolvedKey missing) {
    return sectionLocations.getOrDefault(missing.section(), missing.section() + " of " + fileName);
  }

  /// Adds every value in a file. It replaces the values of earlier files, and appends to their
  /// arrays of tables.
  void addFile(TomlTable toml, String name) {
    currentFile = name;
    linesBeforeFile = lastLine;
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
      if (schema.resolve(path).filter(each -> each.key().type().acceptsTable()).isPresent()) {
        String name = String.join(".", path);
        List<Setting> members =
            inner.entrySet().stream().map(member -> setting(member, name, line)).toList();
        addLeaf(setting(members, name, line), path);
      } else {
        addTable(inner, path);
      }
    } else if (value instanceof TomlArray array
        && array.size() > 0
        && array.toList().stream().allMatch(TomlTable.class::isInstance)) {
      var taken =
          new HashSet<>(names(String.join(".", ConfigSchema.parts(String.join(".", path)))));
      for (int i = 0, index = 0; i < array.size(); index++) {
        if (!taken.contains(String.valueOf(index))) {
          addTable(array.getTable(i++), childPath(path, String.valueOf(index)));
        }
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
    lastLine = Math.max(lastLine, linesBeforeFile + line);
    return new Setting(converted, name, currentFile + " line " + line, linesBeforeFile + line);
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
    if (!currentFile.equals(fileName)) {
      removeFromEarlierFiles(resolved);
      sectionLocations.putIfAbsent(
          resolved.section(),
          resolved.section().replaceFirst(" number \\d+$", "") + " at " + setting.origin());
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

  /// Removes what earlier files have set for a key. A secret and its file count as one key.
  private void removeFromEarlierFiles(ResolvedKey resolved) {
    Key<?> key = Objects.requireNonNullElse(schema.secretOf(resolved.key()), resolved.key());
    for (Key<?> each : key.is(Key.Trait.SECRET) ? List.of(key, key.fileKey()) : List.of(key)) {
      byKey.computeIfPresent(
          new ResolvedKey(each, resolved.name()),
          (_, setting) -> setting.line() <= linesBeforeFile ? null : setting);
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
      reject(setting, setting.name() + " (" + setting.origin() + ") " + schema.describeTable(path));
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
