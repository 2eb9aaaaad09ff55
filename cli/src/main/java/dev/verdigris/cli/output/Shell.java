package dev.verdigris.cli.output;

/// Writes the arguments of commands that the operator can paste.
public final class Shell {
  private Shell() {}

  /// Returns one word of a POSIX shell, with quotes only if it needs them.
  public static String quote(Object value) {
    String text = value.toString();
    return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
