package dev.verdigris.config;

import dev.verdigris.node.files.FileProblem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Finds the files that override a configuration file: `config.d/*.toml` for `config.toml`. They
/// hold the operator's own settings, and no command writes them.
final class ConfigDirectory {
  static final int ENTRIES_MAX = 1_000;

  private static final String EXTENSION = ".toml";

  private ConfigDirectory() {}

  static Path of(Path file) {
    return file.resolveSibling(
        String.valueOf(file.getFileName()).replaceFirst("\\.toml$", "") + ".d");
  }

  /// Returns whether a file with this name in the directory would apply.
  static boolean isIncluded(String name) {
    return name.endsWith(EXTENSION) && !name.startsWith(".") && !name.contains("/");
  }

  /// Like [#list(Path, Consumer)], with further files that take the places of their names.
  static List<Path> list(Path directory, Map<String, Path> candidates, Consumer<String> warnings) {
    var byEntry = new TreeMap<Path, Path>();
    list(directory, warnings).forEach(entry -> byEntry.put(entry, entry));
    candidates.forEach((name, file) -> byEntry.put(directory.resolve(name), file));
    return List.copyOf(byEntry.values());
  }

  /// Returns the files in the order in which they apply, or none if the directory does not exist.
  /// Hidden entries are skipped, because editors and Kubernetes create them.
  ///
  /// @param warnings receives a line for each other entry that is skipped
  /// @throws ConfigException if the directory cannot be read
  private static List<Path> list(Path directory, Consumer<String> warnings) {
    List<Path> entries;
    try (Stream<Path> all = Files.list(directory)) {
      entries =
          all.filter(entry -> !String.valueOf(entry.getFileName()).startsWith("."))
              .limit(ENTRIES_MAX + 1)
              .sorted()
              .toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (IOException failure) {
      throw unreadable(directory + " " + FileProblem.describe(failure));
    } catch (UncheckedIOException failure) {
      throw unreadable(directory + " cannot be listed: " + failure.getMessage());
    }
    if (entries.size() > ENTRIES_MAX) {
      throw unreadable(directory + " has more than " + ENTRIES_MAX + " files");
    }
    entries.stream()
        .filter(entry -> !isToml(entry))
        .forEach(entry -> warnings.accept(entry + " is ignored: its name does not end in .toml"));
    return entries.stream().filter(ConfigDirectory::isToml).toList();
  }

  private static boolean isToml(Path entry) {
    return entry.toString().endsWith(EXTENSION);
  }

  static ConfigException unreadable(String reason) {
    return new ConfigException("cannot read the configuration: " + reason);
  }
}
