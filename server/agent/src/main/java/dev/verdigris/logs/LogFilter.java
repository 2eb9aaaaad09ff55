package dev.verdigris.logs;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// How much is logged: `warn,http=debug` is warnings of all, and more of the HTTP API.
///
/// Directives are separated by commas. Each is a level, or `target=level`; a target alone stands
/// for all it has to say. The most specific target wins, and of two that are the same the last.
///
/// @param text as it was given, without what makes no sense
/// @param level of everything that no target names
/// @param levels by the name of a logger, for it and all below
/// @param invalid directives that make no sense, each with why
public record LogFilter(String text, Level level, Map<String, Level> levels, List<String> invalid) {
  /// From nothing to everything, as Corrosion numbers them.
  public enum Level {
    OFF,
    ERROR,
    WARN,
    INFO,
    DEBUG,
    TRACE
  }

  public static final LogFilter DEFAULT = new LogFilter("info", Level.INFO, Map.of(), List.of());

  /// More than a person writes.
  static final int DIRECTIVES_MAX = 100;

  private static final Pattern DIRECTIVE =
      Pattern.compile("(?<target>[\\w:.$-]*)(?<span>\\[.*])?(?:=(?<level>.*))?");
  private static final Pattern LEVEL =
      Pattern.compile("(?i)[0-5]|off|error|warn|warning|info|debug|trace");

  public LogFilter {
    levels = Map.copyOf(levels);
    invalid = List.copyOf(invalid);
  }

  /// Reads what there is to read; the rest is [#invalid].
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
      String objection =
          valid.size() == DIRECTIVES_MAX
              ? "is one of more than " + DIRECTIVES_MAX
              : objection(directive);
      if (!objection.isEmpty()) {
        invalid.add('"' + directive + "\" " + objection);
        continue;
      }
      valid.add(directive);
      if (LEVEL.matcher(directive).matches()) {
        level = level(directive);
        continue;
      }
      int equals = directive.indexOf('=');
      Level wanted = equals < 0 ? Level.TRACE : level(directive.substring(equals + 1));
      Targets.loggers(equals < 0 ? directive : directive.substring(0, equals))
          .forEach(logger -> levels.put(logger, wanted));
    }
    return new LogFilter(String.join(",", valid), level, levels, invalid);
  }

  /// At commas, but for those in brackets.
  private static List<String> split(String text) {
    return List.of(text.split(",(?![^\\[]*])", -1));
  }

  /// Why a directive makes no sense, to follow it; empty if it does.
  private static String objection(String directive) {
    Matcher parts = DIRECTIVE.matcher(directive);
    if (!parts.matches()) {
      return "is neither a level nor TARGET=LEVEL";
    }
    if (parts.group("span") != null) {
      return "names a span, and the log of this node has none: write TARGET=LEVEL";
    }
    String level = parts.group("level");
    if (level != null && !LEVEL.matcher(level.strip()).matches()) {
      return "has no level: it must be off, error, warn, info, debug, trace or 0 to 5";
    }
    String target = parts.group("target");
    boolean isWord = level == null && !LEVEL.matcher(target).matches();
    if (target.isEmpty() || target.endsWith(".") || isWord && !Targets.isKnown(target)) {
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

  /// What is in force.
  @Override
  public String toString() {
    return text.isEmpty() ? "info" : text;
  }
}
