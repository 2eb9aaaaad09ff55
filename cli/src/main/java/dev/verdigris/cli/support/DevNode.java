package dev.verdigris.cli.support;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.StatusReply;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigSource;
import dev.verdigris.net.FailureReason;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The configuration of the node that `agent --dev` runs. It listens on the loopback interface and
/// stores everything in one directory, where other commands find it without options.
public final class DevNode {
  public static final InetSocketAddress API_ADDRESS = loopback(8080);
  static final InetSocketAddress GOSSIP_ADDRESS = loopback(8787);

  private static final String DATA_DIRECTORY = "verdigris-data";
  private static final String SCHEMA = "schema";

  private DevNode() {}

  static boolean existsIn(Path directory) {
    return Files.isDirectory(directory.resolve(DATA_DIRECTORY));
  }

  public static Path adminSocket(Path directory) {
    return directory.resolve(DATA_DIRECTORY).resolve("admin.sock");
  }

  static Path database(Path directory) {
    return dataDirectory(directory).resolve("verdigris.db");
  }

  public static Path dataDirectory(Path directory) {
    return directory.resolve(DATA_DIRECTORY);
  }

  public static boolean hasSchema(Path directory) {
    return Files.isDirectory(directory.resolve(SCHEMA));
  }

  /// Asks the node that runs in `directory` for its HTTP address.
  ///
  /// @throws CommandFailedException if no node runs there
  static ApiAddress api(Path directory) {

    try (AdminClient node = AdminClient.connect(adminSocket(directory))) {
      StatusReply status = StatusReply.fromJson(BasicCommand.STATUS.send(node).getFirst());
      return ApiAddress.parse(status.instance().api().getFirst());
    } catch (ClientException _) {
      throw new CommandFailedException(
          "no node is running in this directory, or it belongs to another user; start one with"
              + " `verdigris agent --dev`, or specify one with --api-addr HOST:PORT");
    }
  }

  /// Creates the data directory and returns the node's configuration.
  ///
  /// @param environment the environment variables; those with a configuration prefix apply as for
  ///     any node
  /// @param options overrides from the command line
  public static Config config(
      Path directory, Map<String, String> environment, List<ConfigSource.Option> options)
      throws IOException {
    Path data = dataDirectory(directory);
    if (!Files.isDirectory(data)) {
      Files.createDirectories(
          data, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    var defaults = new ArrayList<ConfigSource.Option>();
    Map.of(
            "db.path",
            database(directory).toString(),
            // The directory may be created later, in which case `reload` finds it.
            "db.schema_paths",
            directory.resolve(SCHEMA).toString(),
            "api.bind_addr",
            AddressText.of(API_ADDRESS),
            "gossip.bind_addr",
            AddressText.of(gossipAddress()),
            "gossip.plaintext",
            "true",
            "admin.uds_path",
            adminSocket(directory).toString())
        .forEach((key, value) -> defaults.add(new ConfigSource.Option(key, value, "agent --dev")));
    return ConfigSource.withoutFile(defaults, environment, options).read();
  }

  /// Returns the default gossip address, or an ephemeral port if that is in use. A single node does
  /// not need a fixed port.
  private static InetSocketAddress gossipAddress() {
    try (var _ = new DatagramSocket(GOSSIP_ADDRESS)) {
      return GOSSIP_ADDRESS;
    } catch (SocketException _) {
      return loopback(0);
    }
  }

  /// @throws CommandFailedException if `address` is in use or does not belong to this host
  public static void requireFree(InetSocketAddress address) {
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
    } catch (IOException problem) {
      throw new CommandFailedException(
          "cannot serve HTTP at "
              + AddressText.of(address)
              + ": "
              + FailureReason.of(problem)
              + "; choose a different address with --api-addr IP:PORT");
    }
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
  }
}
