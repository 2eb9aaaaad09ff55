package dev.verdigris.config;

import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.ConfigSchema.ResolvedKey;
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
    settings.unknown().forEach(unknown -> warn(describeUnknown(unknown)));
    for (Key<?> key : settings.schema().keys()) {
      instancesOf(key).forEach(this::check);
    }
    settings.schema().sections().forEach(section -> section.check(this));
  }

  private String describeUnknown(Setting unknown) {
    return unknown.name()
        + " ("
        + unknown.origin()
        + ") "
        + IgnoredCorrosionKeys.reason(unknown.name())
            .map(reason -> "has no effect: " + reason)
            .orElseGet(() ->
                "is an unknown key and has no effect"
                    + settings
                        .schema()
                        .suggestKey(unknown.name())
                        .map(key -> "; did you mean " + key + "?")
                        .orElse(""));
  }

  /// Turns the warning about an unknown key into an error.
  void rejectUnknown(Setting unknown) {
    String problem = describeUnknown(unknown);
    warnings.remove(problem);
    reject(unknown, problem);
  }

  /// Returns every instance of a key, whether set or not: one for each table that its wildcard
  /// matches.
  List<ResolvedKey> instancesOf(Key<?> key) {
    int wildcard = key.path().indexOf(".*");
    return wildcard < 0
        ? List.of(new ResolvedKey(key, ""))
        : names(key.path().substring(0, wildcard)).stream()
            .map(name -> new ResolvedKey(key, name))
            .toList();
  }

  private void check(ResolvedKey resolved) {
    Setting setting = settings.find(resolved);
    if (setting == null) {
      if (resolved.key().is(Key.Trait.REQUIRED)) {
        rejectMissing(resolved);
      }
      return;
    }
    try {
      resolved.key().type().read(setting);
    } catch (InvalidValueException invalid) {
      Setting rejected = invalid.setting();
      reject(
          rejected,
          resolved.path()
              + " ("
              + rejected.origin()
              + ") must be "
              + invalid.getMessage()
              + (resolved.key().is(Key.Trait.SECRET) ? "" : ", not " + rejected.displayValue()));
    }
  }

  private void rejectMissing(ResolvedKey resolved) {
    String path = resolved.path();
    reject(
        path
            + " is missing: "
            + findMisspelling(resolved.key())
                .map(setting ->
                    "is "
                        + setting.name()
                        + " ("
                        + setting.origin()
                        + ") a misspelling of it? If not, ")
                .orElse("")
            + "add "
            + path.substring(path.lastIndexOf('.') + 1)
            + " = … to the section "
            + settings.locationFor(resolved)
            + ", or set "
            + Environment.variable(path));
  }

  /// Returns an unknown setting that may be a misspelling of `key`.
  private Optional<Setting> findMisspelling(Key<?> key) {
    return settings.unknown().stream()
        .filter(setting ->
            settings.schema().suggestKey(setting.name()).filter(key.path()::equals).isPresent())
        .findFirst();
  }

  @Override
  public <T> Optional<T> find(Key<T> key, String name) {
    Setting setting = settings.find(new ResolvedKey(key, name));
    try {
      return Optional.ofNullable(setting == null ? key.defaultValue() : key.type().read(setting));
    } catch (InvalidValueException _) {
      // The constructor has already reported the error.
      return Optional.ofNullable(key.defaultValue());
    }
  }

  @Override
  public String origin(Key<?> key) {
    return origin(new ResolvedKey(key, ""));
  }

  /// Returns where the value of a key comes from.
  String origin(ResolvedKey resolved) {
    Setting setting = settings.find(resolved);
    return setting == null ? DEFAULT : setting.origin();
  }

  @Override
  public boolean isSet(Key<?> key) {
    return settings.find(new ResolvedKey(key, "")) != null;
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
        .filter(unknown ->
            Stream.of(tables).anyMatch(table -> ConfigSchema.isIn(table, unknown.name()))
                || settings
                    .schema()
                    .suggestKey(unknown.name())
                    .filter(suggestion -> suggestion.startsWith(key.path()))
                    .isPresent())
        .toList();
  }

  @Override
  public void require(Key<?> key, String name) {
    if (settings.find(new ResolvedKey(key, name)) == null) {
      rejectMissing(new ResolvedKey(key, name));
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
    Setting setting = settings.find(new ResolvedKey(key, name));
    problems.add(
        setting == null
            ? new Problem(0, problem)
            : new Problem(setting.line(), setting.origin() + ": " + problem));
  }

  @Override
  public void warn(String warning) {
    warnings.add(warning);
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
