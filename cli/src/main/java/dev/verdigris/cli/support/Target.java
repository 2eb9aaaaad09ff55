package dev.verdigris.cli.support;

import dev.verdigris.client.AdminClient;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.config.ConfigSource;
import dev.verdigris.config.ConfigSource.Option;
import dev.verdigris.http.component.ApiSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves the node that a command operates on. The sources, in order of precedence, are the
/// options (including `--config`), the environment, the default configuration file, and a node that
/// `agent --dev` runs in the working directory. Each source is read only when needed.
///
/// @param configFile the `--config` option. This and the following components are null if the
///     option was not given
public record Target(
    CliEnvironment context,
    @Nullable Path configFile,
    @Nullable ApiAddress apiAddress,
    @Nullable Path databasePath,
    @Nullable Path adminPath) {
  /// This variable and the next select the node to connect to. A starting node ignores them.
  public static final String API_VARIABLE = "VERDIGRIS_API_ADDR";

  public static final String ADMIN_VARIABLE = "VERDIGRIS_ADMIN_PATH";

  /// The variable that specifies the CA file with which an `https://` API is verified.
  public static final String CA_VARIABLE = "VERDIGRIS_API_CA_FILE";

  /// The variable that holds the API token.
  public static final String TOKEN_VARIABLE = "VERDIGRIS_API_TOKEN";

  public boolean hasConfigOption() {
    return configFile != null;
  }

  /// Returns whether only the node's admin socket was specified, and there is no configuration file
  /// to read.
  public boolean hasOnlyAdminSocket() {
    return configFile == null
        && !Files.exists(context.defaultConfig())
        && (adminPath != null || variable(ADMIN_VARIABLE) != null);
  }

  /// Returns the configuration for starting a node, with the command-line overrides applied.
  ///
  /// @throws ConfigException if there is no configuration file
  public Config config() {
    return config(List.of());
  }

  /// @param extraOptions overrides from command-specific options
  public Config config(List<Option> extraOptions) {
    requireConfigFile();
    return read(options(extraOptions));
  }

  /// Returns what [#config()] would with a further file; see [ConfigSource#readWith].
  public Config configWith(Path candidate, String name) {
    requireConfigFile();
    return source(options(List.of())).readWith(candidate, name);
  }

  private void requireConfigFile() {
    if (configFile == null && !Files.exists(context.defaultConfig())) {
      throw new ConfigException(
          "the configuration file "
              + context.defaultConfig()
              + " does not exist; specify one with --config, or run a development node with"
              + " `verdigris agent --dev`");
    }
  }

  /// Returns the configuration of a development node in the working directory.
  public Config devConfig(List<Option> extraOptions) throws IOException {
    return DevNode.config(context.directory(), context.environment(), options(extraOptions));
  }

  /// Returns the configuration of the node to connect to, which may be a development node.
  ///
  /// @throws ConfigException if there is no configuration
  public Config nodeConfig() throws IOException {
    return configFile == null
            && !Files.exists(context.defaultConfig())
            && DevNode.existsIn(context.directory())
        ? devConfig(List.of())
        : config();
  }

  private Config read(List<Option> options) {
    return source(options).read();
  }

  private ConfigSource source(List<Option> options) {
    return new ConfigSource(
        configFile == null ? context.defaultConfig() : configFile, context.environment(), options);
  }

  /// Returns the settings that command-line options override.
  private List<Option> options(List<Option> extraOptions) {
    var options = new ArrayList<>(extraOptions);
    if (databasePath != null) {
      options.add(new Option("db.path", databasePath.toString(), "--db-path"));
    }
    if (apiAddress != null) {
      options.add(
          new Option("api.bind_addr", AddressText.of(apiAddress.toBindAddress()), "--api-addr"));
    }
    if (adminPath != null) {
      options.add(new Option("admin.uds_path", adminPath.toString(), "--admin-path"));
    }
    return options;
  }

  /// @throws CommandFailedException if the API address cannot be determined
  public VerdigrisClient api() {
    ApiAddress specified = apiAddress == null ? apiFromEnvironment() : apiAddress;
    if (specified != null) {
      Config config = configIfReadable();
      return withTrust(
          new VerdigrisClient(specified.node(), token()),
          config == null ? null : config.get(ApiSettings.class));
    }
    if (configFile == null && !Files.exists(context.defaultConfig())) {
      if (DevNode.existsIn(context.directory())) {
        return client(DevNode.api(context.directory()).toBindAddress(), token(null));
      }
      throw noNode("--api-addr HOST:PORT");
    }
    Config config = read(List.of());
    ApiSettings settings = config.get(ApiSettings.class);
    String token = token(config.api());
    VerdigrisClient plain = client(settings.bindAddresses().getFirst(), token);
    return settings.tls() == null
        ? plain
        : withTrust(
            new VerdigrisClient(URI.create("https://" + plain.node().getRawAuthority()), token),
            settings);
  }

  /// Makes an HTTPS client trust the CA from the environment or the configuration, if there is one.
  private VerdigrisClient withTrust(VerdigrisClient client, @Nullable ApiSettings settings) {
    Path caFile = caFile(settings);
    return caFile != null && client.node().getScheme().equals("https")
        ? client.trusting(caFile)
        : client;
  }

  /// Returns the file with the CA that [#api] trusts, or null if it trusts those of the JVM.
  public @Nullable Path apiCaFile() {
    Config config = configIfReadable();
    return caFile(config == null ? null : config.get(ApiSettings.class));
  }

  private @Nullable Path caFile(@Nullable ApiSettings settings) {
    String specified = context.environment().get(CA_VARIABLE);
    Path configured = settings == null ? null : settings.caFile();
    return specified == null || specified.isBlank() ? configured : Path.of(specified);
  }

  /// Returns the API token, or null if there is none.
  public @Nullable String token() {
    Config config = configIfReadable();
    return token(config == null ? null : config.api());
  }

  /// Returns the token from the environment, unless `--config` specifies a file that has its own.
  /// Without the variable, returns the configured token.
  ///
  /// @param api the node's API settings, if known. They contain only hashes of per-user tokens
  private @Nullable String token(Config.@Nullable Api api) {
    String configured = api == null ? null : api.bearerToken();
    String fromEnvironment = context.environment().get(TOKEN_VARIABLE);
    boolean preferConfigured = configFile != null && configured != null;
    return fromEnvironment == null || fromEnvironment.isBlank() || preferConfigured
        ? configured
        : fromEnvironment.strip();
  }

  /// Returns a client for a node on this host that is bound to `bound`.
  public static VerdigrisClient client(InetSocketAddress bound, @Nullable String token) {
    InetAddress address = bound.getAddress();
    var reachable =
        new InetSocketAddress(
            address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address,
            bound.getPort());
    return new VerdigrisClient(ApiAddress.of(reachable).node(), token);
  }

  /// Returns the path of the node's database file.
  public Path database() {
    if (databasePath != null) {
      return databasePath;
    }
    if (configFile == null
        && !Files.exists(context.defaultConfig())
        && DevNode.existsIn(context.directory())) {
      return DevNode.database(context.directory());
    }
    return read(List.of()).db().path();
  }

  public AdminClient admin() {
    Path socket = adminSocket();
    boolean isUnspecified =
        configFile == null
            && !Files.exists(context.defaultConfig())
            && !hasOnlyAdminSocket()
            && !DevNode.existsIn(context.directory());
    if (isUnspecified && Files.notExists(socket)) {
      throw noNode("--admin-path SOCKET");
    }
    return AdminClient.connect(socket);
  }

  private CommandFailedException noNode(String option) {
    return new CommandFailedException(
        "no node specified and %s does not exist; use %s or --config FILE; %s"
            .formatted(
                context.defaultConfig(),
                option,
                LocalClusterHint.find(
                    context.directory(), Path.of(System.getProperty("java.io.tmpdir")))));
  }

  Path adminSocket() {
    if (adminPath != null) {
      return adminPath;
    }
    String specified = variable(ADMIN_VARIABLE);
    if (specified != null) {
      return Path.of(specified);
    }
    if (configFile == null && !Files.exists(context.defaultConfig())) {
      return DevNode.existsIn(context.directory())
          ? DevNode.adminSocket(context.directory())
          : Config.Admin.UDS_PATH;
    }
    return read(List.of()).admin().udsPath();
  }

  private @Nullable ApiAddress apiFromEnvironment() {
    String specified = variable(API_VARIABLE);
    try {
      return specified == null ? null : ApiAddress.parse(specified);
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailedException(API_VARIABLE + ": " + invalid.getMessage());
    }
  }

  /// @return the value; null if the variable is unset or blank, or if `--config` was given, which
  ///     takes precedence
  private @Nullable String variable(String name) {
    if (configFile != null) {
      return null;
    }
    String value = context.environment().get(name);
    return value == null || value.isBlank() ? null : value;
  }

  /// Returns the configuration, or null if the default file is missing or invalid. A file specified
  /// with `--config` must be valid.
  private @Nullable Config configIfReadable() {
    if (configFile != null) {
      return read(List.of());
    }
    try {
      return Files.exists(context.defaultConfig()) ? read(List.of()) : null;
    } catch (ConfigException _) {
      return null;
    }
  }
}
