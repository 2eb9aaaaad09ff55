package dev.verdigris.logs;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Selects the events to log. For example, `warn,http=debug` logs all warnings and errors, and
/// debug output of the HTTP API.
///
/// Directives are separated by commas. Each is a level or `target=level`; a target without a level
/// enables all its events. The most specific target wins; of two equal targets, the last one wins.
///
/// @param text the filter as it was given, without the invalid directives
/// @param level the level of the loggers that no target covers
/// @param levels the levels by logger name; each also applies to the logger's descendants
/// @param invalid the invalid directives, each with the reason
public record LogFilter(String text, Level level, Map<String, Level> levels, List<String> invalid) {
  /// The levels from least to most verbose. The ordinals are Corrosion's level numbers.
  public enum Level {
    OFF,
    ERROR,
    WARN,
    INFO,
    DEBUG,
    TRACE
  }

  public static final LogFilter DEFAULT = new LogFilter("info", Level.INFO, Map.of(), List.of());

  /// Far more than a handwritten filter needs.
  static final int DIRECTIVES_MAX = 100;

  private static final Pattern DIRECTIVE =
      Pattern.compile("(?<target>[\\w:.$-]*)(?<span>\\[.*])?(?:=(?<level>.*))?");
  private static final Pattern LEVEL =
      Pattern.compile("(?i)[0-5]|off|error|warn|warning|info|debug|trace");

  public LogFilter {
    levels = Map.copyOf(levels);
    invalid = List.copyOf(invalid);
  }

  /// Parses the valid directives, and lists the others in [#invalid].
  public static LogFilter parse(String text) {
    Level level = Level.INFO;
    var levels = new TreeMap<String, Level>();
    var valid = new ArrayList<String>();
    var invalid = new ArrayList<String>();
    for (String part : split(text)) {
      String directive = part.strip();
      if (directive.isEmpty()) {
        continue;
      }
      String error =
          valid.size() == DIRECTIVES_MAX
              ? "exceeds the limit of " + DIRECTIVES_MAX + " directives"
              : validationError(directive);
      if (!error.isEmpty()) {
        invalid.add('"' + directive + "\" " + error);
        continue;
      }
      valid.add(directive);
      if (LEVEL.matcher(directive).matches()) {
        level = level(directive);
        continue;
      }
      int equals = directive.indexOf('=');
      Level targetLevel = equals < 0 ? Level.TRACE : level(directive.substring(equals + 1));
      Targets.loggers(equals < 0 ? directive : directive.substring(0, equals))
          .forEach(logger -> levels.put(logger, targetLevel));
    }
    return new LogFilter(String.join(",", valid), level, levels, invalid);
  }

  /// Splits at commas, except those inside brackets.
  private static List<String> split(String text) {
    return List.of(text.split(",(?![^\\[]*])", -1));
  }

  /// Returns why a directive is invalid, as a phrase that follows the directive, or an empty string
  /// if it is valid.
  private static String validationError(String directive) {
    Matcher parts = DIRECTIVE.matcher(directive);
    if (!parts.matches()) {
      return "is neither a level nor TARGET=LEVEL";
    }
    if (parts.group("span") != null) {
      return "specifies a span, which is not supported: use TARGET=LEVEL";
    }
    String level = parts.group("level");
    if (level != null && !LEVEL.matcher(level.strip()).matches()) {
      return "has an invalid level: it must be off, error, warn, info, debug, trace or 0 to 5";
    }
    String target = parts.group("target");
    boolean isBareTarget = level == null && !LEVEL.matcher(target).matches();
    if (target.isEmpty() || target.endsWith(".") || isBareTarget && !Targets.isKnown(target)) {
      return "is neither a level (off, error, warn, info, debug, trace) nor a target";
    }
    return "";
  }

  private static Level level(String text) {
    String name = text.strip().toUpperCase(Locale.ROOT);
    return switch (name) {
      case "0", "1", "2", "3", "4", "5" -> Level.values()[name.charAt(0) - '0'];
      case "WARNING" -> Level.WARN;
      default -> Level.valueOf(name);
    };
  }

  /// Returns the effective filter.
  @Override
  public String toString() {
    return text.isEmpty() ? "info" : text;
  }
}
