package dev.verdigris.config;

import dev.verdigris.config.ConfigSchema.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// What the settings mean: the value of every key, and all that is wrong with them.
final class ParsedValues {
  /// The origin of what nobody has set.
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
                          "is no key of this version and has no effect"
                              + Keys.meantBy(unknown.name())
                                  .map(key -> "; is " + key + " meant?")
                                  .orElse("")));
    }
    for (Key<?> key : Sections.KEYS) {
      places(key).forEach(this::check);
    }
    Sections.ALL.forEach(section -> section.check(this));
  }

  /// Everywhere that a key stands, or might stand.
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
      refuse(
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
    refuse(
        path
            + " is missing: "
            + writtenInstead(place.key())
                .map(
                    setting ->
                        "is " + setting.name() + " (" + setting.origin() + ") meant? If not, ")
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

  /// What may be a misspelled `key`.
  private Optional<Setting> writtenInstead(Key<?> key) {
    return unknown().stream()
        .filter(setting -> Keys.meantBy(setting.name()).filter(key.path()::equals).isPresent())
        .findFirst();
  }

  /// The value of a key that has one: because it is required, or by default.
  <T> T get(Key<T> key) {
    return get(key, "");
  }

  /// @param name which of those that the key's `*` stands for
  <T> T get(Key<T> key, String name) {
    return find(key, name)
        .orElseThrow(() -> new IllegalStateException(key.named(name) + " has no value"));
  }

  /// The value of a key that may have none.
  <T> Optional<T> find(Key<T> key) {
    return find(key, "");
  }

  <T> Optional<T> find(Key<T> key, String name) {
    Setting setting = settings.at(new Place(key, name));
    try {
      return Optional.ofNullable(setting == null ? key.fallback() : key.type().read(setting));
    } catch (InvalidValueException _) {
      return Optional.ofNullable(key.fallback()); // It was refused already.
    }
  }

  String origin(Key<?> key) {
    return origin(new Place(key, ""));
  }

  /// Where the value at `place` comes from.
  String origin(Place place) {
    Setting setting = settings.at(place);
    return setting == null ? DEFAULT : setting.origin();
  }

  /// Whether somebody has set a key, be it to nonsense.
  boolean isSet(Key<?> key) {
    return settings.at(new Place(key, "")) != null;
  }

  /// Whether a table is there, or any key in it.
  boolean has(String table) {
    return settings.has(table);
  }

  /// The names that stand for the `*` in `table.*`, in the order of the file.
  List<String> names(String table) {
    return settings.names(table);
  }

  /// What was set and is no key.
  List<Setting> unknown() {
    return settings.unknown();
  }

  /// Asks for a key that is only needed because of others.
  void require(Key<?> key) {
    require(key, "");
  }

  /// @param name which of those that the key's `*` stands for
  void require(Key<?> key, String name) {
    if (settings.at(new Place(key, name)) == null) {
      refuseAbsence(new Place(key, name));
    }
  }

  /// A problem that the node does not start with.
  void refuse(String problem) {
    problems.add(new Problem(0, problem));
  }

  void refuse(Setting setting, String problem) {
    problems.add(new Problem(setting.line(), problem));
  }

  /// Refuses a value that is right by itself.
  ///
  /// @param name which of those that the key's `*` stands for
  void refuse(Key<?> key, String name, String problem) {
    Setting setting = settings.at(new Place(key, name));
    problems.add(
        setting == null
            ? new Problem(0, problem)
            : new Problem(setting.line(), setting.origin() + ": " + problem));
  }

  /// Something that is odd, and that the node starts with.
  void warn(String oddity) {
    warnings.add(oddity);
  }

  /// In the order of the file; what does not stand there comes last.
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
