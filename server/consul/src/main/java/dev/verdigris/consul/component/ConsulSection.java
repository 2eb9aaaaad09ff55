package dev.verdigris.consul.component;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.HttpUrls;
import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.schema.SchemaText;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `[consul]` configuration section, which copies services and checks from Consul.
public final class ConsulSection implements ComponentType<ConsulConfig> {
  private static final String TLS = "consul.client.tls";

  private static final Key<String> ADDRESS =
      Key.of("consul.client.address", ConsulSection::address)
          .reloadable()
          .orElse(ConsulConfig.ADDRESS)
          .describe("The agent's API: `HOST:PORT` or `unix:///PATH`.");
  private static final Key<Path> CA_FILE =
      file("consul.client.tls.ca_file")
          .describeDefault("the JVM's trust store")
          .describe("CA of the agent's certificate, PEM or DER, or a directory of such files.");
  private static final Key<Path> CERT_FILE =
      file("consul.client.tls.cert_file")
          .describe("Client certificate, if the agent requires one.");
  private static final Key<Path> KEY_FILE =
      file("consul.client.tls.key_file").describe("The private key of `cert_file`.");
  private static final Key<String> KEY_PASSWORD =
      text("consul.client.tls.key_password").secret().describe("Password of an encrypted key.");
  private static final Key<String> SERVER_NAME =
      text("consul.client.tls.server_name")
          .describeDefault("the host of the address")
          .describe("The name that this certificate must have.");
  private static final Key<Boolean> INSECURE =
      Key.of("consul.client.tls.insecure", Types.FLAG)
          .orElse(false)
          .reloadable()
          .describe("Accept any certificate.");
  private static final Key<String> BASIC_AUTH =
      text("consul.client.basic_auth")
          .secret()
          .describe("`USER:PASSWORD` for a proxy in front of the agent.");
  private static final Key<String> TOKEN =
      text("consul.client.token").secret().describe("ACL token.");
  private static final Key<String> NAMESPACE =
      text("consul.client.namespace")
          .describeDefault("the token's")
          .describe("Namespace (Consul Enterprise).");
  private static final Key<String> PARTITION =
      text("consul.client.partition")
          .describeDefault("the agent's")
          .describe("Partition (Consul Enterprise).");
  private static final Key<String> DATACENTER =
      text("consul.client.datacenter").describeDefault("the agent's").describe("Datacenter.");
  private static final Key<String> NODE =
      text("consul.node").describeDefault("the host name").describe("Value of the `node` column.");
  private static final Key<List<String>> SERVICES =
      texts("consul.services")
          .describeDefault("all")
          .describe("Mirror only services with these names.");
  private static final Key<List<String>> TAGS =
      texts("consul.tags")
          .describeDefault("all")
          .describe("Mirror only services with one of these tags.");

  private static final Key<ConsulConfig.Migration> MIGRATION =
      Key.of("consul.migration", Types.choice(ConsulConfig.Migration.class))
          .orElse(ConsulConfig.Migration.NONE)
          .reloadable()
          .describe(
              "The host's part in a [move from Consul](../design/consul-migration.md):"
                  + " `mirror`; `publish`, which also publishes moved hosts in Consul; or `moved`,"
                  + " which does neither. A node that starts with any of these values creates the"
                  + " mirror's tables, so do not define them in schema files.");

  /// The mirror's tables, and what `verdigris consul import` has copied.
  private static final String MIGRATION_TABLES =
      """
      CREATE TABLE consul_services (
        node TEXT NOT NULL,
        id TEXT NOT NULL,
        name TEXT NOT NULL DEFAULT '',
        tags TEXT NOT NULL DEFAULT '[]',
        meta TEXT NOT NULL DEFAULT '{}',
        port INTEGER NOT NULL DEFAULT 0,
        address TEXT NOT NULL DEFAULT '',
        updated_at INTEGER NOT NULL DEFAULT 0,
        source TEXT,
        PRIMARY KEY (node, id)
      );
      CREATE TABLE consul_checks (
        node TEXT NOT NULL,
        id TEXT NOT NULL,
        service_id TEXT NOT NULL DEFAULT '',
        service_name TEXT NOT NULL DEFAULT '',
        name TEXT NOT NULL DEFAULT '',
        status TEXT NOT NULL DEFAULT '',
        output TEXT NOT NULL DEFAULT '',
        updated_at INTEGER NOT NULL DEFAULT 0,
        source TEXT,
        PRIMARY KEY (node, id)
      );
      CREATE TABLE consul_imports (
        kind TEXT NOT NULL,
        name TEXT NOT NULL,
        source TEXT NOT NULL DEFAULT '',
        hash TEXT NOT NULL DEFAULT '',
        PRIMARY KEY (kind, name)
      ) WITHOUT ROWID;
      """;

  private static Key<Path> file(String path) {
    return Key.of(path, Types.PATH).reloadable();
  }

  private static Key<String> text(String path) {
    return Key.of(path, Types.TEXT).reloadable();
  }

  private static Key<List<String>> texts(String path) {
    return Key.of(path, Types.listOf(Types.TEXT)).orElse(List.of()).reloadable();
  }

  private static String address(Setting setting) throws InvalidValueException {
    String text = Types.TEXT.read(setting);
    if (text.startsWith(ConsulConfig.UNIX + "/")) {
      return text;
    }
    try {
      URI url = new URI("http://" + text);
      if (HttpUrls.isValid(url) && HttpUrls.port(url) > 0 && url.getRawAuthority().equals(text)) {
        return text;
      }
    } catch (URISyntaxException _) {
      // Reported below.
    }
    throw new InvalidValueException(
        setting,
        "a host and a port, as in \""
            + ConsulConfig.ADDRESS
            + "\", or a socket, as in \"unix:///run/consul.sock\"");
  }

  @Override
  public Class<ConsulConfig> type() {
    return ConsulConfig.class;
  }

  @Override
  public Component<ConsulConfig> create(ComponentContext context, ConsulConfig config) {
    return new ConsulComponent(context.node(), context.latestConfig(ConsulConfig.class));
  }

  @Override
  public List<SchemaText> tables(ConsulConfig config) {
    return config.migration() == ConsulConfig.Migration.NONE
        ? List.of()
        : List.of(new SchemaText("consul.migration", MIGRATION_TABLES));
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(
        ADDRESS,
        CA_FILE,
        CERT_FILE,
        KEY_FILE,
        KEY_PASSWORD,
        SERVER_NAME,
        INSECURE,
        BASIC_AUTH,
        TOKEN,
        NAMESPACE,
        PARTITION,
        DATACENTER,
        NODE,
        SERVICES,
        TAGS,
        MIGRATION);
  }

  @Override
  public void check(Values values) {
    if (values.isSet(CERT_FILE) || values.isSet(KEY_FILE)) {
      values.require(CERT_FILE);
      values.require(KEY_FILE);
    }
    if (values.has(TLS) && values.get(ADDRESS).startsWith(ConsulConfig.UNIX)) {
      values.reject(
          TLS
              + " requires a host and a port, but consul.client.address is a Unix socket; remove"
              + " one of them");
    }
  }

  @Override
  public ConsulConfig read(Values values) {
    return new ConsulConfig(
        values.has("consul"),
        values.get(ADDRESS),
        tls(values),
        values.find(TOKEN).orElse(null),
        values.find(NAMESPACE).orElse(null),
        values.find(PARTITION).orElse(null),
        values.find(DATACENTER).orElse(null),
        values.find(NODE).orElse(null),
        values.get(SERVICES),
        values.get(TAGS),
        values.get(MIGRATION),
        values.find(BASIC_AUTH).orElse(null));
  }

  private static ConsulConfig.@Nullable Tls tls(Values values) {
    return !values.has(TLS)
        ? null
        : new ConsulConfig.Tls(
            values.find(CA_FILE).orElse(null),
            !values.isSet(CERT_FILE)
                ? null
                : new KeyFiles(
                    values.get(CERT_FILE),
                    values.get(KEY_FILE),
                    values.find(KEY_PASSWORD).orElse(null)),
            values.find(SERVER_NAME).orElse(null),
            values.get(INSECURE));
  }
}
