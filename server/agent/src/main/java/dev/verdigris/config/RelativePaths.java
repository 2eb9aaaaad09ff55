package dev.verdigris.config;

import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.config.ConfigSchema.ResolvedKey;
import dev.verdigris.config.PathsConfig.RelativeTo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Resolves the relative paths in the configuration file and in environment variables. They are
/// relative to the directory of the file if `paths.relative_to` specifies that, and otherwise to
/// the working directory, as in Corrosion. Paths in command-line options are always relative to the
/// working directory.
final class RelativePaths {
  private static final int SHOWN_MAX = 3;

  private final Settings settings;
  private final Path file;
  private final Path directory;
  private final List<ConfigSource.Option> options;

  /// @param file the configuration file
  /// @param options the command-line options that will override it
  RelativePaths(Settings settings, Path file, List<ConfigSource.Option> options) {
    this.options = options;
    this.settings = settings;
    this.file = file;
    this.directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
  }

  /// Makes the paths absolute if they are relative to the directory of the file.
  ///
  /// @return a warning if there are relative paths, `paths.relative_to` is not set, and the working
  ///     directory is not the directory of the file
  Optional<String> resolve() {
    Setting relativeTo = settings.find(new ResolvedKey(PathsSection.RELATIVE_TO, ""));
    if (relativeTo != null) {
      if (isRelativeToFile(relativeTo)) {
        pathKeys().forEach(resolved -> settings.put(resolved, toAbsolute(settings.get(resolved))));
      }
      return Optional.empty();
    }
    List<String> examples =
        isWorkingDirectory(directory)
            ? List.of()
            : pathKeys().stream()
                .flatMap(resolved ->
                    settings.get(resolved).elements().stream()
                        .filter(RelativePaths::isRelative)
                        .map(path ->
                            resolved.path() + " is " + Path.of(text(path)).toAbsolutePath()))
                .toList();
    return examples.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "relative paths are resolved against the working directory, not the directory of "
                + file
                + ": "
                + String.join(", ", examples.subList(0, Math.min(examples.size(), SHOWN_MAX)))
                + (examples.size() > SHOWN_MAX ? " and others" : "")
                + ". Use absolute paths, or set "
                + PathsSection.RELATIVE_TO.path()
                + " = \"file\"");
  }

  private static boolean isRelativeToFile(Setting relativeTo) {
    try {
      return PathsSection.RELATIVE_TO.type().read(relativeTo) == RelativeTo.FILE;
    } catch (InvalidValueException _) {
      return false; // ParsedValues reports the error later.
    }
  }

  private List<ResolvedKey> pathKeys() {
    return settings.keys().stream()
        .filter(resolved -> resolved.key().type().containsPaths())
        .filter(
            resolved -> options.stream().noneMatch(option -> option.key().equals(resolved.path())))
        .toList();
  }

  private Setting toAbsolute(Setting setting) {
    Object value = setting.value();
    if (value instanceof List<?>) {
      var elements = new ArrayList<Setting>();
      setting.elements().forEach(element -> elements.add(toAbsolute(element)));
      value = List.copyOf(elements);
    } else if (isRelative(setting)) {
      value = directory.resolve(text(setting)).toString();
    }
    return new Setting(value, setting.name(), setting.origin(), setting.line());
  }

  /// Also returns false for an invalid path and for a path in the home directory.
  private static boolean isRelative(Setting setting) {
    try {
      return !Types.PATH.read(setting).isAbsolute();
    } catch (InvalidValueException _) {
      return false;
    }
  }

  private static String text(Setting path) {
    return path.value().toString();
  }

  private static boolean isWorkingDirectory(Path directory) {
    try {
      return Files.isSameFile(directory, Path.of("").toAbsolutePath());
    } catch (IOException _) {
      return false;
    }
  }
}
