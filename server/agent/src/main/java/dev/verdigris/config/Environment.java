package dev.verdigris.config;

import dev.verdigris.component.config.Setting;
import dev.verdigris.config.ConfigSchema.ResolvedKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseResult;

/// Applies the environment variables that override keys: `VERDIGRIS__DB__PATH` sets `db.path`.
///
/// The prefix `CORROSION__` also works; if both are set, `VERDIGRIS__` wins. Corrosion's names
/// without a prefix apply if they start with one of its sections. They cause a warning, because any
/// program may use a variable such as `LOG__LEVEL`.
final class Environment {
  static final String PREFIX = "VERDIGRIS__";

  /// In increasing order of precedence.
  private static final List<String> PREFIXES = List.of("CORROSION__", PREFIX);

  private static final Set<String> CORROSION_SECTIONS =
      Set.of("admin", "api", "consul", "db", "gossip", "log", "perf", "reaper", "telemetry");
  private static final Pattern ELEMENT = Pattern.compile("(.*)\\[(.*)]");

  /// The variables that set the log filter, in increasing order of precedence. `RUST_LOG` is the
  /// convention for Rust programs such as Corrosion.
  private static final List<String> LOG_LEVEL = List.of("RUST_LOG", "VERDIGRIS_LOG");

  private final Settings settings;
  private final List<String> warnings = new ArrayList<>();

  Environment(Settings settings) {
    this.settings = settings;
  }

  /// Returns the name of the variable for a key.
  static String variable(String path) {
    return PREFIX + path.replace(".", "__").replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /// Returns the variables that have a known prefix or set the log filter.
  static Map<String, String> prefixed(Map<String, String> variables) {
    var filtered = new TreeMap<>(variables);
    filtered
        .keySet()
        .removeIf(name ->
            !LOG_LEVEL.contains(name)
                && PREFIXES.stream().noneMatch(name.toUpperCase(Locale.ROOT)::startsWith));
    return filtered;
  }

  /// Applies the variables to the settings.
  ///
  /// @return the warnings that they cause
  List<String> add(Map<String, String> variables) {
    for (String name : LOG_LEVEL) {
      String value = variables.getOrDefault(name, "");
      if (!value.isBlank()) {
        settings.override(
            new Setting(value, "log.level", "environment " + name, 0), List.of("log", "level"));
      }
    }
    var sorted = new TreeMap<>(variables);
    sorted.forEach((name, value) -> {
      String path = name.toLowerCase(Locale.ROOT);
      int end = path.indexOf("__");
      if (end > 0 && CORROSION_SECTIONS.contains(path.substring(0, end))) {
        warnings.add(
            "environment "
                + name
                + " is applied as a setting of this node: rename it to "
                + PREFIX
                + name.toUpperCase(Locale.ROOT)
                + ", because other programs may use the unprefixed name");
        set(name, name, value);
      }
    });
    for (String prefix : PREFIXES) {
      sorted.forEach((name, value) -> {
        if (name.toUpperCase(Locale.ROOT).startsWith(prefix)) {
          set(name, name.substring(prefix.length()), value);
        }
      });
    }
    return warnings;
  }

  private void set(String variable, String name, String value) {
    String origin = "environment " + variable;
    Matcher element = ELEMENT.matcher(name);
    if (element.matches()) {
      List<String> path = path(element.group(1));
      setElement(path, element.group(2), new Setting(value, String.join(".", path), origin, 0));
      return;
    }
    List<String> path = path(name);
    var setting = new Setting(value, String.join(".", path), origin, 0);
    boolean isList =
        // Corrosion never parses the value of an unprefixed variable as a list.
        !variable.equals(name)
            && settings
                .schema()
                .resolve(path)
                .filter(resolved -> resolved.key().type().isList())
                .isPresent();
    settings.override(isList ? parseList(setting, value) : setting, path);
  }

  private static List<String> path(String name) {
    return Arrays.asList(name.toLowerCase(Locale.ROOT).split("__", -1));
  }

  /// Parses a comma-separated list, or a TOML or JSON array, whose elements may contain commas.
  private static Setting parseList(Setting setting, String text) {
    var elements = new ArrayList<Setting>();
    if (text.strip().startsWith("[")) {
      TomlParseResult toml = Toml.parse("list = " + text.strip());
      if (!toml.hasErrors() && toml.get("list") instanceof TomlArray array) {
        array.toList().forEach(value -> elements.add(withValue(setting, value)));
        return withValue(setting, List.copyOf(elements));
      }
    }
    for (String element : text.split(",", -1)) {
      if (!element.isBlank()) {
        elements.add(withValue(setting, element.strip()));
      }
    }
    return withValue(setting, List.copyOf(elements));
  }

  private static Setting withValue(Setting setting, Object value) {
    return new Setting(value, setting.name(), setting.origin(), 0);
  }

  /// Sets one element of a list, as in `GOSSIP__BOOTSTRAP[0]`. Shells reject such a name, but `env`
  /// accepts it.
  private void setElement(List<String> path, String index, Setting value) {
    ResolvedKey resolved = settings.schema().resolve(path).orElse(null);
    Setting before = resolved == null ? null : settings.find(resolved);
    var list = new ArrayList<Setting>(before == null ? List.of() : before.elements());
    int position = index.matches("\\d{1,4}") ? Integer.parseInt(index) : -1;
    if (position < 0 || position > list.size()) {
      settings.reject(
          value,
          value.origin()
              + ": the list has "
              + list.size()
              + " elements, so the index ["
              + index
              + "] must be from 0 to "
              + list.size());
    } else if (position == list.size()) {
      list.add(value);
      settings.override(withValue(value, List.copyOf(list)), path);
    } else {
      list.set(position, value);
      settings.override(withValue(value, List.copyOf(list)), path);
    }
  }
}
