package dev.verdigris.config;

/// Writes values for configuration files.
public final class TomlText {
  private TomlText() {}

  /// Returns a TOML basic string.
  public static String quote(Object value) {
    var quoted = new StringBuilder("\"");
    for (char each : value.toString().toCharArray()) {
      if (each == '"' || each == '\\') {
        quoted.append('\\').append(each);
      } else if (Character.isISOControl(each)) {
        quoted.append('\\').append("u%04x".formatted((int) each));
      } else {
        quoted.append(each);
      }
    }
    return quoted.append('"').toString();
  }
}
