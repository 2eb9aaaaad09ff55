package dev.verdigris.component.config;

import java.util.List;

/// One value as it was written.
///
/// @param value a `String`, `Long`, `Double`, `Boolean` or another TOML scalar, or a list of
///     settings, each with a place of its own
/// @param name the key as it was written, for messages
/// @param origin where it stands, for messages: `verdigris.toml line 3`, `environment DB__PATH`
/// @param line in the file, from 1; 0 if it is not from there
public record Setting(Object value, String name, String origin, int line) {
  /// The elements of a list, or the one value that stands for a list of one.
  public List<Setting> elements() {
    if (!(value instanceof List<?> list)) {
      return List.of(this);
    }
    return list.stream().map(Setting.class::cast).toList();
  }

  public boolean isInFile() {
    return line > 0;
  }

  /// As it is shown to people.
  public String shown() {
    return switch (value) {
      case String text -> '"' + text + '"';
      case List<?> _ -> elements().stream().map(Setting::shown).toList().toString();
      default -> value.toString();
    };
  }
}
