package dev.verdigris.config;

import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Section;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import java.nio.file.Path;
import java.util.List;

/// `[admin]`: the admin socket.
final class AdminSection implements Section<Config.Admin> {
  private static final Key<Path> UDS_PATH =
      Key.of("admin.uds_path", Types.PATH)
          .withAliases("admin.path")
          .orElse(Config.Admin.UDS_PATH)
          .describe(
              "Path of the [admin socket](admin.md). The packages, `init` and `join` set it to"
                  + " `/run/verdigris/admin.sock`.");

  @Override
  public Class<Config.Admin> type() {
    return Config.Admin.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(UDS_PATH);
  }

  @Override
  public Config.Admin read(Values values) {
    return new Config.Admin(values.get(UDS_PATH));
  }
}
