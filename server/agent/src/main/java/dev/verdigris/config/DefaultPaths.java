package dev.verdigris.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Selects between the system-wide configuration directory and the one that Corrosion and earlier
/// releases use. On a new installation, the second is a link to the first.
///
/// @param current the configuration file of a new installation
/// @param legacy the configuration file of an earlier one
public record DefaultPaths(Path current, Path legacy) {
  public static final DefaultPaths SYSTEM =
      new DefaultPaths(
          Path.of("/etc/verdigris/config.toml"), Path.of("/etc/corrosion/config.toml"));

  /// The admin socket that the configuration of a new installation specifies.
  public static final Path ADMIN_SOCKET = Path.of("/run/verdigris/admin.sock");

  /// Returns the configuration file to use. An earlier installation may have only its directory so
  /// far, and may keep other files in the new one.
  public Path config() {
    Path directory = legacy.resolveSibling("");
    return !Files.exists(current)
            && Files.isDirectory(directory)
            && !isSame(directory, current.resolveSibling(""))
        ? legacy
        : current;
  }

  /// Returns a warning if `used` is one of the two files, and the other has a second configuration.
  Optional<String> describeIgnored(Path used) {
    Path other = used.equals(current) ? legacy : current;
    return (used.equals(current) || used.equals(legacy))
            && Files.exists(other)
            && !isSame(used, other)
        ? Optional.of("using " + used + ", and ignoring " + other + "; remove one of them")
        : Optional.empty();
  }

  private static boolean isSame(Path one, Path other) {
    try {
      return Files.isSameFile(one, other);
    } catch (IOException _) {
      return false;
    }
  }
}
