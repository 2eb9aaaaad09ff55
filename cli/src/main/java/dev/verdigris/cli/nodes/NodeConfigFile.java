package dev.verdigris.cli.nodes;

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
  record Common(Path authority, @Nullable Path schema, @Nullable String token) {}

  private NodeConfigFile() {}

  /// Returns the ports that the node used in its previous run.
  static Ports formerPorts(NodeFiles files) {
    if (!Files.exists(files.config())) {
      return Ports.ANY;
    }
    try {
      Config config = Config.load(files.config(), Map.of());
      int gossip = config.gossip().bindAddr().getPort();
      int dialled = port(config.gossip().externalAddr());
      return new Ports(
          config.api().bindAddrs().getFirst().getPort(),
          gossip,
          port(config.gossip().clientAddr()),
          dialled == gossip ? 0 : dialled);
    } catch (ConfigException _) {
      return Ports.ANY; // The file is about to be overwritten.
    }
  }

  private static int port(@Nullable InetSocketAddress address) {
    return address == null ? 0 : address.getPort();
  }

  /// @param peers the bootstrap peers
  static void write(NodeFiles files, Ports ports, List<Ports> peers, Common common)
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
                inner(files, files.database()),
                common.schema() == null ? "" : quote(common.schema()),
                address(ports.api()),
                common.token() == null
                    ? ""
                    : "authorization.bearer-token = " + quote(common.token()) + "\n",
                address(ports.gossip()),
                address(ports.dialler()),
                address(ports.dialled()),
                peers.stream()
                    .map(peer -> address(peer.dialled()))
                    .collect(Collectors.joining(", ")),
                inner(files, files.serverCertificate()),
                inner(files, files.serverKey()),
                inner(files, common.authority()),
                inner(files, files.clientCertificate()),
                inner(files, files.clientKey()),
                inner(files, files.adminSocket()));
    Files.deleteIfExists(files.config());
    Files.createFile(
        files.config(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(files.config(), text);
  }

  /// Returns a quoted path relative to the node's directory, so that the cluster directory can be
  /// moved.
  private static String inner(NodeFiles files, Path path) {
    return quote(files.folder().relativize(path));
  }

  private static String address(int port) {
    return quote(Ports.HOST + ":" + port);
  }

  private static String quote(Object value) {
    var quoted = new StringBuilder("\"");
    for (char c : value.toString().toCharArray()) {
      switch (c) {
        case '"', '\\' -> quoted.append('\\').append(c);
        default -> {
          if (c < ' ' || c == 0x7f) {
            quoted.append("\\u%04x".formatted((int) c));
          } else {
            quoted.append(c);
          }
        }
      }
    }
    return quoted.append('"').toString();
  }
}
