package dev.verdigris.templates;

import java.nio.file.Path;
import java.util.List;

/// What is rendered, and where to.
///
/// @param source the template
/// @param target the file that it becomes
/// @param command the program, and its arguments, that is run when the file has changed; empty for
///     none
public record Template(Path source, Path target, List<String> command) {
  public Template {
    command = List.copyOf(command);
    if (source.toString().isEmpty() || target.toString().isEmpty()) {
      throw new IllegalArgumentException("a template has a source and a target");
    }
  }
}
