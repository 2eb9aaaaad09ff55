package dev.verdigris.component.config;

import java.util.List;

/// A raw configuration value and its origin, before conversion to the type of its key.
///
/// @param value a `String`, `Long`, `Double`, `Boolean` or another TOML scalar, or a list of
///     settings that each have their own origin
/// @param name the key as the user wrote it, for messages
/// @param origin where the value was set, for messages: `verdigris.toml line 3`, `environment
///     DB__PATH`
/// @param line the position among the lines of all files, starting at 1; 0 if the value does not
///     come from a file
public record Setting(Object value, String name, String origin, int line) {
  /// Returns the elements of a list. A scalar counts as a list with one element.
  public List<Setting> elements() {
    if (!(value instanceof List<?> list)) {
      return List.of(this);
    }
    return list.stream().map(Setting.class::cast).toList();
  }

  public boolean isInFile() {
    return line > 0;
  }

  /// Returns the value formatted for messages.
  public String displayValue() {
    return switch (value) {
      case String text -> '"' + text + '"';
      case List<?> _ -> elements().stream().map(Setting::displayValue).toList().toString();
      default -> value.toString();
    };
  }
}
