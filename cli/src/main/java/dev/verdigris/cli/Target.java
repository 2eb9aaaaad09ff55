package dev.verdigris.cli;

import dev.verdigris.client.AdminClient;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.config.ConfigSource;
import dev.verdigris.config.ConfigSource.Option;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The node that a command is about: from the options, `--config` among them, else from the
/// environment, else from its configuration, else the node that `agent --dev` runs in the current
/// folder. Nothing is read before it is needed.
///
/// @param configFile and all that follow: null if the option was not given
record Target(
    CliEnvironment around,
    @Nullable Path configFile,
    @Nullable ApiAddress apiAddress,
    @Nullable Path databasePath,
    @Nullable Path adminPath) {
  /// Name the node to talk to; a node that is started does not look at them.
  static final String API_VARIABLE = "VERDIGRIS_API_ADDR";

  static final String ADMIN_VARIABLE = "VERDIGRIS_ADMIN_PATH";

  /// What we show its API.
  static final String TOKEN_VARIABLE = "VERDIGRIS_API_TOKEN";

  boolean namesConfig() {
    return configFile != null;
  }

  /// Whether the node is named by its socket alone, as one whose configuration is elsewhere.
  boolean namesNodeOnly() {
    return configFile == null
        && !Files.exists(around.defaultConfig())
        && (adminPath != null || variable(ADMIN_VARIABLE) != null);
  }

  /// The configuration of a node that is to run, with what the other options replace.
  ///
  /// @throws ConfigException if there is none
  Config config() {
    return config(List.of());
  }

  /// @param more options, which only one command has
  Config config(List<Option> more) {
    if (configFile == null && !Files.exists(around.defaultConfig())) {
      throw new ConfigException(
          "there is no "
              + around.defaultConfig()
              + ": name the"
              + " configuration with --config, or run a node without one, to try it, with"
              + " `verdigris agent --dev`");
    }
    return read(options(more));
  }

  /// For development, in the current folder.
  Config devConfig(List<Option> more) throws IOException {
    return DevNode.config(around.folder(), around.environment(), options(more));
  }

  /// Of the node that commands talk to, which may be one that `agent --dev` runs.
  ///
  /// @throws ConfigException if there is none
  Config configOfNode() throws IOException {
    return configFile == null
            && !Files.exists(around.defaultConfig())
            && DevNode.isIn(around.folder())
        ? devConfig(List.of())
        : config();
  }

  private Config read(List<Option> options) {
    return new ConfigSource(
            configFile == null ? around.defaultConfig() : configFile, around.environment(), options)
        .read();
  }

  /// What the options say, whatever the configuration has.
  private List<Option> options(List<Option> more) {
    var options = new ArrayList<>(more);
    if (databasePath != null) {
      options.add(new Option("db.path", databasePath.toString(), "--db-path"));
    }
    if (apiAddress != null) {
      options.add(
          new Option("api.bind_addr", AddressText.of(apiAddress.toListenAt()), "--api-addr"));
    }
    if (adminPath != null) {
      options.add(new Option("admin.uds_path", adminPath.toString(), "--admin-path"));
    }
    return options;
  }

  /// @throws CommandFailed if nothing says where the API is
  VerdigrisClient api() {
    ApiAddress named = apiAddress == null ? apiOfEnvironment() : apiAddress;
    if (named != null) {
      return new VerdigrisClient(named.node(), token());
    }
    if (configFile == null && !Files.exists(around.defaultConfig())) {
      if (DevNode.isIn(around.folder())) {
        return client(DevNode.api(around.folder()).toListenAt(), token(null));
      }
      throw new CommandFailed(
          "which node? There is no "
              + around.defaultConfig()
              + "; give --api-addr HOST:PORT or --config FILE");
    }
    Config.Api api = read(List.of()).api();
    return client(api.bindAddrs().getFirst(), token(api));
  }

  /// What we show the API; null if nothing.
  @Nullable String token() {
    Config config = configIfReadable();
    return token(config == null ? null : config.api());
  }

  /// The one of the environment, unless a configuration was named that has its own.
  ///
  /// @param api of the node, if it is known; it has only hashes of users' tokens
  private @Nullable String token(Config.@Nullable Api api) {
    String configured = api == null ? null : api.bearerToken();
    String given = around.environment().get(TOKEN_VARIABLE);
    boolean isOurs = configFile != null && configured != null;
    return given == null || given.isBlank() || isOurs ? configured : given.strip();
  }

  /// The API of `config` as it is reached from this machine.
  static VerdigrisClient client(InetSocketAddress bound, @Nullable String token) {
    InetAddress address = bound.getAddress();
    var reached =
        new InetSocketAddress(
            address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address,
            bound.getPort());
    return new VerdigrisClient(ApiAddress.of(reached).node(), token);
  }

  /// The node's database file.
  Path database() {
    if (databasePath != null) {
      return databasePath;
    }
    if (configFile == null
        && !Files.exists(around.defaultConfig())
        && DevNode.isIn(around.folder())) {
      return DevNode.database(around.folder());
    }
    return read(List.of()).db().path();
  }

  /// The folder with the results of the node's live queries.
  Path subscriptions() {
    boolean isConfigured = configFile != null || Files.exists(around.defaultConfig());
    return isConfigured
        ? config().db().subscriptions()
        : database().toAbsolutePath().resolveSibling("subscriptions");
  }

  AdminClient admin() {
    return AdminClient.connect(adminSocket());
  }

  Path adminSocket() {
    if (adminPath != null) {
      return adminPath;
    }
    String named = variable(ADMIN_VARIABLE);
    if (named != null) {
      return Path.of(named);
    }
    if (configFile == null && !Files.exists(around.defaultConfig())) {
      return DevNode.isIn(around.folder())
          ? DevNode.adminSocket(around.folder())
          : Config.Admin.UDS_PATH;
    }
    return read(List.of()).admin().udsPath();
  }

  private @Nullable ApiAddress apiOfEnvironment() {
    String named = variable(API_VARIABLE);
    try {
      return named == null ? null : ApiAddress.parse(named);
    } catch (IllegalArgumentException wrong) {
      throw new CommandFailed(API_VARIABLE + ": " + wrong.getMessage());
    }
  }

  /// @return null also if it is there and empty, or if a configuration was named, which is the
  ///     node that is meant then
  private @Nullable String variable(String name) {
    if (configFile != null) {
      return null;
    }
    String value = around.environment().get(name);
    return value == null || value.isBlank() ? null : value;
  }

  /// A configuration that was named must be readable; the one that stands in for it need not be.
  private @Nullable Config configIfReadable() {
    if (configFile != null) {
      return read(List.of());
    }
    try {
      return Files.exists(around.defaultConfig()) ? read(List.of()) : null;
    } catch (ConfigException _) {
      return null;
    }
  }
}
