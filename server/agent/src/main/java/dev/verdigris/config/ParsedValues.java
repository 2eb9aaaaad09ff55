package dev.verdigris.config;

import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.ConfigSchema.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Converts raw settings to the typed value of every key, and collects the errors and warnings.
final class ParsedValues implements Values {
  /// The origin of a key that is not set.
  static final String DEFAULT = "default";

  private final Settings settings;
  private final List<Problem> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  ParsedValues(Settings settings) {
    this.settings = settings;
    problems.addAll(settings.problems());
    for (Setting unknown : settings.unknown()) {
      warn(
          unknown.name()
              + " ("
              + unknown.origin()
              + ") "
              + IgnoredCorrosionKeys.why(unknown.name())
                  .map(why -> "has no effect: " + why)
                  .orElseGet(
                      () ->
                          "is an unknown key and has no effect"
                              + settings
                                  .schema()
                                  .meantBy(unknown.name())
                                  .map(key -> "; did you mean " + key + "?")
                                  .orElse("")));
    }
    for (Key<?> key : settings.schema().keys()) {
      places(key).forEach(this::check);
    }
    settings.schema().sections().forEach(section -> section.check(this));
  }

  /// Returns every instance of a key, whether set or not: one for each table that its wildcard
  /// matches.
  List<Place> places(Key<?> key) {
    int any = key.path().indexOf(".*");
    return any < 0
        ? List.of(new Place(key, ""))
        : names(key.path().substring(0, any)).stream().map(name -> new Place(key, name)).toList();
  }

  private void check(Place place) {
    Setting setting = settings.at(place);
    if (setting == null) {
      if (place.key().is(Key.Trait.REQUIRED)) {
        refuseAbsence(place);
      }
      return;
    }
    try {
      place.key().type().read(setting);
    } catch (InvalidValueException unfit) {
      Setting wrong = unfit.setting();
      reject(
          wrong,
          place.path()
              + " ("
              + wrong.origin()
              + ") must be "
              + unfit.getMessage()
              + (place.key().is(Key.Trait.SECRET) ? "" : ", not " + wrong.shown()));
    }
  }

  private void refuseAbsence(Place place) {
    String path = place.path();
    reject(
        path
            + " is missing: "
            + writtenInstead(place.key())
                .map(
                    setting ->
                        "is "
                            + setting.name()
                            + " ("
                            + setting.origin()
                            + ") a misspelling of it? If not, ")
                .orElse("")
            + "add "
            + path.substring(path.lastIndexOf('.') + 1)
            + " = … to the section "
            + place.section()
            + " of "
            + settings.fileName()
            + ", or set "
            + Environment.variable(path));
  }

  /// Returns an unknown setting that may be a misspelling of `key`.
  private Optional<Setting> writtenInstead(Key<?> key) {
    return settings.unknown().stream()
        .filter(
            setting ->
                settings.schema().meantBy(setting.name()).filter(key.path()::equals).isPresent())
        .findFirst();
  }

  @Override
  public <T> Optional<T> find(Key<T> key, String name) {
    Setting setting = settings.at(new Place(key, name));
    try {
      return Optional.ofNullable(setting == null ? key.fallback() : key.type().read(setting));
    } catch (InvalidValueException _) {
      // The constructor has already reported the error.
      return Optional.ofNullable(key.fallback());
    }
  }

  @Override
  public String origin(Key<?> key) {
    return origin(new Place(key, ""));
  }

  /// Returns where the value of a key comes from.
  String origin(Place place) {
    Setting setting = settings.at(place);
    return setting == null ? DEFAULT : setting.origin();
  }

  @Override
  public boolean isSet(Key<?> key) {
    return settings.at(new Place(key, "")) != null;
  }

  @Override
  public boolean has(String table) {
    return settings.has(table);
  }

  @Override
  public List<String> names(String table) {
    return settings.names(table);
  }

  @Override
  public List<Setting> misspellings(Key<?> key, String... tables) {
    return settings.unknown().stream()
        .filter(
            unknown ->
                Stream.of(tables).anyMatch(table -> ConfigSchema.isIn(table, unknown.name()))
                    || settings
                        .schema()
                        .meantBy(unknown.name())
                        .filter(meant -> meant.startsWith(key.path()))
                        .isPresent())
        .toList();
  }

  @Override
  public void require(Key<?> key, String name) {
    if (settings.at(new Place(key, name)) == null) {
      refuseAbsence(new Place(key, name));
    }
  }

  @Override
  public void reject(String problem) {
    problems.add(new Problem(0, problem));
  }

  @Override
  public void reject(Setting setting, String problem) {
    problems.add(new Problem(setting.line(), problem));
  }

  @Override
  public void reject(Key<?> key, String name, String problem) {
    Setting setting = settings.at(new Place(key, name));
    problems.add(
        setting == null
            ? new Problem(0, problem)
            : new Problem(setting.line(), setting.origin() + ": " + problem));
  }

  @Override
  public void warn(String oddity) {
    warnings.add(oddity);
  }

  /// Returns the errors in file order, followed by those that have no line in the file.
  List<String> problems() {
    return problems.stream()
        .sorted(
            Comparator.comparingInt(
                problem -> problem.line() == 0 ? Integer.MAX_VALUE : problem.line()))
        .map(Problem::text)
        .distinct()
        .toList();
  }

  List<String> warnings() {
    return warnings;
  }
}
