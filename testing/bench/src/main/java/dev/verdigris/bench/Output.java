package dev.verdigris.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine;

/// Writes benchmark output: progress to standard error, the table to standard output and JSON to a
/// file.
final class Output {
  private Output() {}

  static Consumer<String> progress(CommandLine command) {
    return line -> {
      command.getErr().println(line);
      command.getErr().flush();
    };
  }

  /// Prints the table and writes the JSON report.
  ///
  /// @param file the file to create or replace; missing parent directories are created
  static void deliver(CommandLine command, String table, String json, Path file)
      throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    Files.writeString(file, json);
    command.getOut().print(table);
    command.getOut().flush();
  }
}
