package dev.verdigris.cli.support;

import dev.verdigris.node.files.FileProblem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Checks that a database file is readable before SQLite opens it, because SQLite reports every
/// such problem as "unable to open database file".
public final class DatabaseFile {
  private DatabaseFile() {}

  /// @param option the command-line option that selects a different file
  /// @throws CommandFailedException if `file` cannot be read
  public static void requireReadable(Path file, String option) {
    require(file, "the database", "; specify a different file with " + option);
  }

  /// @throws CommandFailedException if `file` cannot be read
  public static void requireReadableBackup(Path file) {
    require(file, "the backup", "");
  }

  private static void require(Path file, String description, String advice) {
    try (InputStream in = Files.newInputStream(file)) {
      in.read();
    } catch (IOException failure) {
      throw new CommandFailedException(
          description
              + " "
              + file
              + " "
              + (Files.isDirectory(file)
                  ? "is a directory, not a file"
                  : FileProblem.describe(failure))
              + advice);
    }
  }
}
