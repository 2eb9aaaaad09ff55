package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.cli.support.Target;
import dev.verdigris.config.Config;
import dev.verdigris.config.DefaultPaths;
import dev.verdigris.pki.PkiFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Where a new node keeps its files. All paths are absolute.
///
/// @param isSystemWide whether `config` is a default file, which a systemd service reads
/// @param adminSocket null for the default
record NodeLayout(
    Path config, boolean isSystemWide, Path data, Path database, @Nullable Path adminSocket) {
  private static final Path SYSTEM_DATA = Path.of("/var/lib/verdigris");

  static NodeLayout of(Target target, @Nullable Path dataDirectory) {
    Path config =
        absolute(Objects.requireNonNullElse(target.configFile(), target.context().defaultConfig()));
    List<Path> defaults = List.of(DefaultPaths.SYSTEM.current(), DefaultPaths.SYSTEM.legacy());
    boolean isSystemWide = defaults.contains(config);
    boolean isService =
        isSystemWide
            || defaults.stream()
                .anyMatch(each -> config.equals(each.resolveSibling(GlobalOptions.GATEWAY_CONFIG)));
    Path data =
        absolute(
            Objects.requireNonNullElse(
                dataDirectory, isSystemWide ? SYSTEM_DATA : config.resolveSibling("data")));
    Path socket = target.adminPath();
    if (socket == null && !isSystemWide) {
      socket = data.resolve("admin.sock");
    } else if (socket == null && Config.DEFAULT_FILE.equals(DefaultPaths.SYSTEM.current())) {
      socket = DefaultPaths.ADMIN_SOCKET;
    }
    return new NodeLayout(
        config,
        isService,
        data,
        absolute(Objects.requireNonNullElse(target.databasePath(), data.resolve("state.db"))),
        socket == null ? null : absolute(socket));
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  PkiFiles pki() {
    return new PkiFiles(data.resolve("pki"));
  }

  Path adminToken() {
    return pki().directory().resolve("admin-token");
  }

  Path backups() {
    return data.resolve("backups");
  }

  Path schema() {
    return config.resolveSibling("schema");
  }

  /// Returns a copy of the CA's certificate that clients of any user can read.
  Path publicAuthority() {
    return config.resolveSibling("cluster-ca.pem");
  }
}
