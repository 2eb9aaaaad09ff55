package dev.verdigris.cli.template;

import dev.verdigris.cli.support.ShellWords;
import dev.verdigris.templates.Template;
import java.nio.file.Path;
import java.util.List;

/// Parses `SRC:DST` and `SRC:DST:CMD`. Everything after the second colon is the command, which may
/// itself contain colons.
final class TemplateSpecParser {
  private static final String COLON = "(?<!\\\\):";

  private TemplateSpecParser() {}

  /// @throws IllegalArgumentException if a file name is missing or the command has an unclosed
  ///     quote
  static Template parse(String spec) {
    String[] parts = spec.split(COLON, 3);
    if (parts.length < 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
      throw new IllegalArgumentException("'" + spec + "' is not SRC:DST or SRC:DST:CMD");
    }
    return new Template(
        path(parts[0]), path(parts[1]), parts.length < 3 ? List.of() : ShellWords.split(parts[2]));
  }

  private static Path path(String part) {
    return Path.of(part.replace("\\:", ":"));
  }
}
