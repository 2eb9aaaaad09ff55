package dev.verdigris.cli;

import dev.verdigris.node.files.FileProblem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Looks at a database file before SQLite does, which says of all that is wrong with one that it
/// is unable to open it.
final class DatabaseFile {
  private DatabaseFile() {}

  /// @param option that names another
  /// @throws CommandFailed if `file` cannot be read
  static void requireReadable(Path file, String option) {
    require(file, "the database", "; name another with " + option);
  }

  /// @throws CommandFailed if `file` cannot be read
  static void requireReadableBackup(Path file) {
    require(file, "the backup", "");
  }

  private static void require(Path file, String what, String advice) {
    try (InputStream in = Files.newInputStream(file)) {
      in.read();
    } catch (IOException failure) {
      throw new CommandFailed(
          what
              + " "
              + file
              + " "
              + (Files.isDirectory(file) ? "is a folder, not a file" : FileProblem.inWords(failure))
              + advice);
    }
  }
}
