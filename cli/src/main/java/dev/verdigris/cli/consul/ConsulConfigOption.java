package dev.verdigris.cli.consul;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// The option that says where the local Consul agent's configuration is.
final class ConsulConfigOption {
  private static final Path DEFAULT = Path.of("/etc/consul.d");

  @Option(
      names = "--consul-config",
      paramLabel = "PATH",
      description =
          "The Consul agent's -config-dir or -config-file. Repeatable (default: /etc/consul.d).")
  private List<Path> paths = new ArrayList<>();

  List<Path> paths() {
    return paths.isEmpty()
        ? List.of(DEFAULT)
        : paths.stream().map(each -> each.toAbsolutePath().normalize()).toList();
  }
}
