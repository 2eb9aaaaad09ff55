package dev.verdigris.templates;

import java.nio.file.Path;
import java.util.List;

/// A template and its destination.
///
/// @param source the template file
/// @param target the output file
/// @param command the program and arguments to run after the output changes; empty for none
public record Template(Path source, Path target, List<String> command) {
  public Template {
    command = List.copyOf(command);
    if (source.toString().isEmpty() || target.toString().isEmpty()) {
      throw new IllegalArgumentException("a template requires a source and a target");
    }
  }
}
