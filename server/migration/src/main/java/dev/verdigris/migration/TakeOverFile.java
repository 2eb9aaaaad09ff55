package dev.verdigris.migration;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.config.AddressText;
import dev.verdigris.discovery.consulapi.ConsulApiConfig;
import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
    RETURNING,

    /// The host has moved, and no longer has the settings to connect to Consul.
    FINISHED
  }

  private final LocalNode node;
  private final ConfigFragment fragment;

  TakeOverFile(LocalNode node) {
    this.node = node;
    this.fragment = node.fragment(NAME);
  }

  Stage stage() throws IOException {
    String text = fragment.read();
    for (Stage each : Stage.values()) {
      if (text.startsWith(HEADER + each + "\n")) {
        return each;
      }
    }
    if (!text.isEmpty()) {
      throw new MigrationException(
          "the first line of " + fragment.file() + " was changed; restore it");
    }
    return Stage.BESIDE;
  }

  /// Makes the node load Consul's definition files, and use only its own ports.
  void shareRegistrations(Stage stage, AgentFiles files) throws IOException {
    apply(common(stage, files));
  }

  /// Makes the node load a certificate while the agent still runs, without listening.
  void loadCertificate(AgentFiles files, AgentHttps https) throws IOException {
    apply(common(Stage.PREPARED, files) + https.toToml(List.of()));
  }

  /// Makes the node also serve the agent's addresses, and stop mirroring. Clients such as Nomad read
  /// the first address from `agent/self`.
  void takePorts(AgentFiles files, ConsulAgent agent, @Nullable AgentHttps https)
      throws IOException {
    DiscoveryConfig discovery = node.discovery();
    var own = new ArrayList<>(discovery.frontEnd(ConsulApiConfig.class).addresses());
    var lines = new ArrayList<String>();
    List<InetSocketAddress> bypasses =
        own.stream()
            .filter(each ->
                each.getPort() == BesideConsul.API_PORT && each.getAddress().isLoopbackAddress())
            .toList();
    if (agent.guardsApi() && own.removeAll(bypasses)) {
      lines.add("consul_api_admin_addr = " + addresses(List.of(), bypasses));
    }
    lines.add("consul_api_addr = " + addresses(agent.listeners("HTTPAddrs"), own));
    lines.add(
        "dns_addr = "
            + addresses(
                agent.listeners("DNSAddrs"), discovery.frontEnd(DnsConfig.class).addresses()));
    // The take-over may have updated the recursors, or the operator may have removed them.
    DnsConfig dns =
        node.locator().readConfig().get(DiscoveryConfig.class).frontEnd(DnsConfig.class);
    if (!AgentDns.read(agent, files).recursors().isEmpty() && !dns.recursors().isEmpty()) {
      lines.add("dns_forward = true");
    }
    lines.add(https == null ? "" : https.toToml(agent.listeners("HTTPSAddrs")));
    lines.add("[consul]\nmigration = \"moved\"\n");
    apply(common(Stage.MOVED, files) + String.join("\n", lines));
  }

  void markFinished() throws IOException {
    apply(text().replace(HEADER + Stage.MOVED, HEADER + Stage.FINISHED));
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
