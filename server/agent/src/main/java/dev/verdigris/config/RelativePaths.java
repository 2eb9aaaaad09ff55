package dev.verdigris.config;

import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.config.ConfigSchema.Place;
import dev.verdigris.config.PathsConfig.RelativeTo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Relative paths that the file and variables set: begin in the folder of the file if it says so,
/// and else in the current one, as Corrosion's do. What options of a command say is not meant: it
/// was typed in the current folder.
final class RelativePaths {
  private static final int SHOWN_MAX = 3;

  private final Settings settings;
  private final Path file;
  private final Path folder;
  private final List<ConfigSource.Option> options;

  /// @param file of the configuration
  /// @param options what will override it
  RelativePaths(Settings settings, Path file, List<ConfigSource.Option> options) {
    this.options = options;
    this.settings = settings;
    this.file = file;
    this.folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
  }

  /// Makes whole paths of them if they begin in the folder of the file.
  ///
  /// @return what is odd about them: that nobody has said where they begin, and the command was
  ///     started in another folder than the file's
  Optional<String> settle() {
    Setting said = settings.at(new Place(PathsSection.RELATIVE_TO, ""));
    if (said != null) {
      if (isToFile(said)) {
        places().forEach(place -> settings.put(place, whole(settings.get(place))));
      }
      return Optional.empty();
    }
    List<String> found =
        isCurrent(folder)
            ? List.of()
            : places().stream()
                .flatMap(
                    place ->
                        settings.get(place).elements().stream()
                            .filter(RelativePaths::isRelative)
                            .map(
                                path ->
                                    place.path() + " is " + Path.of(text(path)).toAbsolutePath()))
                .toList();
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "relative paths begin in the folder"
                + " where this was started, and not in that of "
                + file
                + ": "
                + String.join(", ", found.subList(0, Math.min(found.size(), SHOWN_MAX)))
                + (found.size() > SHOWN_MAX ? " and so on" : "")
                + ". Write whole paths, or set "
                + PathsSection.RELATIVE_TO.path()
                + " = \"file\"");
  }

  private static boolean isToFile(Setting said) {
    try {
      return PathsSection.RELATIVE_TO.type().read(said) == RelativeTo.FILE;
    } catch (InvalidValueException _) {
      return false; // It is refused later.
    }
  }

  private List<Place> places() {
    return settings.places().stream()
        .filter(place -> place.key().type().isOfPaths())
        .filter(place -> options.stream().noneMatch(option -> option.key().equals(place.path())))
        .toList();
  }

  private Setting whole(Setting setting) {
    Object value = setting.value();
    if (value instanceof List<?>) {
      var elements = new ArrayList<Setting>();
      setting.elements().forEach(element -> elements.add(whole(element)));
      value = List.copyOf(elements);
    } else if (isRelative(setting)) {
      value = folder.resolve(text(setting)).toString();
    }
    return new Setting(value, setting.name(), setting.origin(), setting.line());
  }

  /// False also for what is no path, and for what begins in the home folder.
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

  private static boolean isCurrent(Path folder) {
    try {
      return Files.isSameFile(folder, Path.of("").toAbsolutePath());
    } catch (IOException _) {
      return false;
    }
  }
}
