package dev.verdigris.cli.consul;

import dev.verdigris.cli.support.Target;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import dev.verdigris.migration.NodeLocator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the node of a move by the command's options and environment.
record TargetLocator(Target target) implements NodeLocator {
  @Override
  public Path configFile() {
    return Objects.requireNonNullElse(target.configFile(), target.context().defaultConfig());
  }

  @Override
  public Config readConfig() throws IOException {
    return target.nodeConfig();
  }

  @Override
  public VerdigrisClient api() {
    return target.api();
  }

  @Override
  public @Nullable String token() {
    return target.token();
  }

  @Override
  public AdminClient admin() {
    return target.admin();
  }

  @Override
  public String addressOf(InetSocketAddress bound) {
    return Target.client(bound, null).node().getRawAuthority();
  }
}
