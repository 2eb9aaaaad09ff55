package dev.verdigris.cli.nodes;

import static dev.verdigris.config.TomlText.quote;

import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes the configuration file of a local node.
final class NodeConfigFile {
  /// The settings that all nodes of a cluster share.
  ///
  /// @param authority the CA certificate
  /// @param schema the schema file or directory; null if clients create tables with DDL
  /// @param token the API token; null if none is required
  record SharedSettings(Path authority, @Nullable Path schema, @Nullable String token) {}

  private NodeConfigFile() {}

  /// Returns the ports that the node used in its previous run.
  static Ports previousPorts(NodeFiles files) {
    if (!Files.exists(files.config())) {
      return Ports.ANY;
    }
    try {
      Config config = Config.load(files.config(), Map.of());
      int gossip = config.gossip().bindAddr().getPort();
      int advertised = port(config.gossip().externalAddr());
      return new Ports(
          config.api().bindAddrs().getFirst().getPort(),
          gossip,
          port(config.gossip().clientAddr()),
          advertised == gossip ? 0 : advertised,
          0,
          0);
    } catch (ConfigException _) {
      return Ports.ANY; // The file is about to be overwritten.
    }
  }

  private static int port(@Nullable InetSocketAddress address) {
    return address == null ? 0 : address.getPort();
  }

  /// @param peers the bootstrap peers
  /// @param discoveryName the node's name in the service catalog; null to disable discovery
  static void write(
      NodeFiles files,
      Ports ports,
      List<Ports> peers,
      SharedSettings settings,
      @Nullable String discoveryName)
      throws IOException {
    String text =
        """
        [paths]
        relative_to = "file"

        [db]
        path = %s
        schema_paths = [%s]

        [api]
        bind_addr = %s
        %s
        [gossip]
        bind_addr = %s
        client_addr = %s
        external_addr = %s
        bootstrap = [%s]

        [gossip.tls]
        cert_file = %s
        key_file = %s
        ca_file = %s

        [gossip.tls.client]
        cert_file = %s
        key_file = %s

        [admin]
        uds_path = %s
        """
            .formatted(
                relativePath(files, files.database()),
                settings.schema() == null ? "" : quote(settings.schema()),
                address(ports.api()),
                settings.token() == null
                    ? ""
                    : "authorization.bearer-token = " + quote(settings.token()) + "\n",
                address(ports.gossip()),
                address(ports.source()),
                address(ports.advertised()),
                peers.stream()
                    .map(peer -> address(peer.advertised()))
                    .collect(Collectors.joining(", ")),
                relativePath(files, files.serverCertificate()),
                relativePath(files, files.serverKey()),
                relativePath(files, settings.authority()),
                relativePath(files, files.clientCertificate()),
                relativePath(files, files.clientKey()),
                relativePath(files, files.adminSocket()));
    Files.deleteIfExists(files.config());
    Files.createFile(
        files.config(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(
        files.config(), discoveryName == null ? text : text + discovery(discoveryName, ports));
  }

  private static String discovery(String name, Ports ports) {
    return """

    [discovery]
    node_name = %s
    dns_addr = %s
    consul_api_addr = %s
    """
        .formatted(quote(name), address(ports.dns()), address(ports.consulApi()));
  }

  /// Returns a quoted path relative to the node's directory, so that the cluster directory can be
  /// moved.
  private static String relativePath(NodeFiles files, Path path) {
    return quote(files.directory().relativize(path));
  }

  private static String address(int port) {
    return quote(Ports.HOST + ":" + port);
  }
}
