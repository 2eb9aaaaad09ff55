package dev.verdigris.cli.service;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The empty files from which the unit's `ExecStopPost=` learns whether a start has failed, and the
/// names of the sockets that it must then release. Thread-safe.
///
/// @param directory the unit's `RuntimeDirectory=`; null if it has none
record RuntimeMarkers(@Nullable Path directory) {
  /// Exists from the end of a successful start until the process has ended.
  static final String STARTED = "started";

  private static final System.Logger LOG = System.getLogger(RuntimeMarkers.class.getName());

  /// @param directories the value of `RUNTIME_DIRECTORY`, a list whose first entry is used
  static RuntimeMarkers in(@Nullable String directories) {
    return new RuntimeMarkers(directories == null ? null : Path.of(directories.split(":", -1)[0]));
  }

  void create(String name) {
    try {
      if (directory != null) {
        Files.write(directory.resolve(name), new byte[0]);
      }
    } catch (IOException failure) {
      warn(failure);
    }
  }

  void delete(String name) {
    try {
      if (directory != null) {
        Files.deleteIfExists(directory.resolve(name));
      }
    } catch (IOException failure) {
      warn(failure);
    }
  }

  private static void warn(IOException failure) {
    LOG.log(Level.WARNING, "cannot update the runtime directory reason={0}", failure.toString());
  }
}
