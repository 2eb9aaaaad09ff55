package dev.verdigris.cli.consul;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.cli.support.AddressText;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.Target;
import dev.verdigris.discovery.consulapi.ConsulApiConfig;
import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The part of a node's configuration that a take-over adds. Its first line says how far the host is, so
/// that an interrupted command can be repeated.
final class TakeOverFile {
  /// Sorts last, because it repeats and extends the lists of all other files.
  private static final String NAME = "zz-consul-take-over.toml";

  private static final String HEADER = "# Written by `verdigris consul take-over`. Stage: ";

  enum Stage {
    /// There is no file.
    BESIDE,

    /// Both sides have the registrations, and Consul has the ports.
    PREPARED,

    MOVED,

    /// The ports are released, and Consul is yet to get the registrations.
    RETURNING
  }

  private final LocalNode node;
  private final ConfigFragment fragment;

  TakeOverFile(LocalNode node) {
    this.node = node;
    Target target = node.target();
    this.fragment =
        ConfigFragment.of(
            Objects.requireNonNullElse(target.configFile(), target.context().defaultConfig())
                .toAbsolutePath(),
            NAME);
  }

  Stage stage() throws IOException {
    String text = fragment.read();
    for (Stage each : Stage.values()) {
      if (text.startsWith(HEADER + each + "\n")) {
        return each;
      }
    }
    if (!text.isEmpty()) {
      throw new CommandFailedException(
          "the first line of " + fragment.file() + " was changed; restore it");
    }
    return Stage.BESIDE;
  }

  /// Makes the node load Consul's definition files, and use only its own ports.
  void shareRegistrations(Stage stage, AgentFiles files) throws IOException {
    apply(common(stage, files));
  }

  /// Makes the node also serve the agent's addresses, and stop mirroring. Clients such as Nomad read
  /// the first address from `agent/self`.
  void takePorts(AgentFiles files, ConsulAgent agent) throws IOException {
    DiscoveryConfig discovery = node.discovery();
    apply(
        common(Stage.MOVED, files)
            + "consul_api_addr = "
            + addresses(
                agent.listeners("HTTPAddrs"), discovery.frontEnd(ConsulApiConfig.class).addresses())
            + "\ndns_addr = "
            + addresses(
                agent.listeners("DNSAddrs"), discovery.frontEnd(DnsConfig.class).addresses())
            + "\n\n[consul]\nmigration = \"moved\"\n");
  }

  private static String addresses(List<String> consul, List<InetSocketAddress> own) {
    return ConfigFragment.list(
        Stream.concat(consul.stream(), own.stream().map(AddressText::of)).toList());
  }

  private String common(Stage stage, AgentFiles files) {
    List<Path> paths =
        Stream.concat(node.discovery().servicePaths().stream(), files.paths().stream()).toList();
    return HEADER + stage + "\n[discovery]\nservice_paths = " + ConfigFragment.list(paths) + "\n";
  }

  String text() throws IOException {
    return fragment.read();
  }

  /// Writes the file, or deletes it if the text is empty, and reloads the node.
  void apply(String text) throws IOException {
    if (text.isEmpty()) {
      Files.deleteIfExists(fragment.file());
    } else {
      fragment.write(text);
    }
    node.ask(new AdminCommand.Reload(false));
  }
}
