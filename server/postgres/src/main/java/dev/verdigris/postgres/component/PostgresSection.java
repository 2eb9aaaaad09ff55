package dev.verdigris.postgres.component;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.config.AccessKeys;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Type;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.config.PostgresConfig.Listener;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.postgres.sql.command.Dialect;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `[api.pg]`, or `[[api.pg]]` for each of several listeners.
public final class PostgresSection implements ComponentType<PostgresConfig> {
  private static final String TABLE = "api.pg";
  private static final int BYTES_PER_MIB = 1 << 20;

  private static final Key<InetSocketAddress> BIND_ADDR =
      Key.of(TABLE + ".*.bind_addr", Types.ADDRESS)
          .withAliases(TABLE + ".bind_addr", TABLE + ".*.addr", TABLE + ".addr")
          .required()
          .describe("The listener's address.");
  private static final Key<Boolean> READONLY =
      key("readonly", Types.FLAG).orElse(false).describe("Reject writes from all roles.");
  private static final Key<Boolean> TRUST =
      key("trust", Types.FLAG)
          .orElse(false)
          .describe("Require no credentials. Allowed only on loopback.");
  private static final Key<List<String>> DATABASES =
      key("databases", Types.someOf(Types.TEXT))
          .orElse(List.of(PostgresConfig.DATABASE))
          .describe("Accepted database names; `\"*\"` accepts any.");
  private static final Key<Long> CONNECTIONS_MAX =
      key("connections_max", Types.number(1, 10_000))
          .orElse((long) PostgresConfig.CONNECTIONS_MAX)
          .describe("Connection limit, up to 10,000.");
  private static final Key<Duration> IDLE_TRANSACTION =
      key("idle_transaction_secs", Types.seconds(1, 86_400))
          .orElse(PostgresConfig.IDLE_TRANSACTION)
          .describe(
              "Idle time (at least 1) after which an open transaction is rolled back and its"
                  + " connection closed.");
  private static final Key<Long> MESSAGE_MAX =
      key("message_max_mb", Types.number(1, 1_024))
          .orElse((long) PostgresConfig.MESSAGE_MAX_MIB)
          .describe("Largest client message in MiB, up to 1,024.");

  private static final Key<Dialect> DIALECT =
      key("dialect", Types.choice(Dialect.class))
          .describeDefault("`\"postgres\"` if `db.ddl` is `\"cluster\"`, otherwise `\"sqlite\"`")
          .describe("The [SQL dialect](postgres.md#sql-dialect) in which sessions start.");
  private static final Key<Path> CERT_FILE =
      key("tls.cert_file", Types.PATH)
          .describeDefault("required with `tls`")
          .describe("Server certificate or chain, PEM or DER.");
  private static final Key<Path> KEY_FILE =
      key("tls.key_file", Types.PATH)
          .describeDefault("required with `tls`")
          .describe("The private key of `cert_file`.");
  private static final Key<String> KEY_PASSWORD =
      key("tls.key_password", Types.TEXT).secret().describe("Password of an encrypted key.");
  private static final Key<Path> CA_FILE =
      key("tls.ca_file", Types.PATH)
          .describe(
              "CA for [client certificates](../operations/access.md#use-client-certificates).");
  private static final Key<List<Path>> CRL_FILE =
      key("tls.crl_file", Types.listOf(Types.PATH))
          .orElse(List.of())
          .describe("One or more revocation lists. Requires `ca_file`.");
  private static final Key<Boolean> VERIFY_CLIENT =
      key("tls.verify_client", Types.FLAG)
          .orElse(false)
          .describe("Require TLS and a client certificate.");

  /// Returns a key that is valid both in a single `[api.pg]` table and in a list of them.
  private static <T> Key<T> key(String name, Type<T> type) {
    return Key.of(TABLE + ".*." + name, type).withAliases(TABLE + "." + name).reloadable();
  }

  @Override
  public Class<PostgresConfig> type() {
    return PostgresConfig.class;
  }

  @Override
  public Component<PostgresConfig> create(ComponentContext context, PostgresConfig config) {
    return new PostgresComponent(context, config);
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(
        BIND_ADDR,
        READONLY,
        TRUST,
        DATABASES,
        CONNECTIONS_MAX,
        IDLE_TRANSACTION,
        MESSAGE_MAX,
        DIALECT,
        CERT_FILE,
        KEY_FILE,
        KEY_PASSWORD,
        CA_FILE,
        CRL_FILE,
        VERIFY_CLIENT);
  }

  @Override
  public void check(Values values) {
    for (String name : values.names(TABLE)) {
      checkTls(values, name);
      values.find(BIND_ADDR, name).ifPresent(address -> checkAccess(values, name, address));
    }
  }

  private static void checkTls(Values values, String name) {
    if (!hasTls(values, name)) {
      return;
    }
    values.require(CERT_FILE, name);
    values.require(KEY_FILE, name);
    if (values.get(VERIFY_CLIENT, name) || !values.get(CRL_FILE, name).isEmpty()) {
      values.require(CA_FILE, name);
    }
  }

  private static boolean hasTls(Values values, String name) {
    return values.has(TABLE + "." + name + ".tls");
  }

  private static void checkAccess(Values values, String name, InetSocketAddress address) {
    String listener = "the PostgreSQL listener at " + Types.quoted(address);
    boolean isLocal = address.getAddress().isLoopbackAddress();
    if (!isLocal && values.get(TRUST, name)) {
      values.reject(
          BIND_ADDR,
          name,
          listener
              + " would accept any client without a password: trust = true is allowed only on a"
              + " loopback address, such as 127.0.0.1. Remove it, and create users with `verdigris"
              + " access password`");
    }
    if (!isLocal && !hasTls(values, name)) {
      values.warn(
          listener
              + " has no TLS and is not on a loopback address, so its traffic can be read and"
              + " modified. Configure a certificate in "
              + TABLE
              + ".tls");
    }
    boolean anyUserCanLogIn =
        values.find(AccessKeys.REQUIRED).orElse(false) /* The users may be stored in the cluster. */
            || AccessKeys.anyUserHas(AccessKeys.PASSWORDS, values)
            || (values.find(CA_FILE, name).isPresent()
                && AccessKeys.anyUserHas(AccessKeys.CERTIFICATES, values));
    if (!values.get(TRUST, name) && !anyUserCanLogIn) {
      values.warn(
          listener
              + " rejects every login, because no user has a password: create one with `verdigris"
              + " access password`"
              + (isLocal ? ", or set trust = true to accept all clients on this host" : ""));
    }
  }

  @Override
  public PostgresConfig read(Values values) {
    return new PostgresConfig(
        values.names(TABLE).stream().map(name -> listener(values, name)).toList());
  }

  private static Listener listener(Values values, String name) {
    return new Listener(
        values.get(BIND_ADDR, name),
        values.get(READONLY, name),
        values.get(TRUST, name),
        values.get(DATABASES, name),
        tls(values, name),
        Math.toIntExact(values.get(CONNECTIONS_MAX, name)),
        values.get(IDLE_TRANSACTION, name),
        Math.toIntExact(values.get(MESSAGE_MAX, name) * BYTES_PER_MIB),
        values.find(DIALECT, name).orElse(null));
  }

  private static PostgresConfig.@Nullable Tls tls(Values values, String name) {
    return !hasTls(values, name)
        ? null
        : new PostgresConfig.Tls(
            new KeyFiles(
                values.get(CERT_FILE, name),
                values.get(KEY_FILE, name),
                values.find(KEY_PASSWORD, name).orElse(null)),
            values.find(CA_FILE, name).orElse(null),
            values.get(CRL_FILE, name),
            values.get(VERIFY_CLIENT, name));
  }
}
