package dev.verdigris.discovery.consulapi;

import dev.verdigris.access.TokenHash;
import dev.verdigris.component.Component;
import dev.verdigris.component.config.AccessKeys;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.KeyPairKeys;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.discovery.consulapi.http.AnonymousAccess;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.discovery.frontend.FrontEndType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The `consul_api_` keys of `[discovery]`.
public final class ConsulApiSection implements FrontEndType<ConsulApiConfig> {
  private static final Key<List<InetSocketAddress>> ADDR =
      Key.of("discovery.consul_api_addr", Types.listOf(Types.ADDRESS))
          .orElse(List.of(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 8500)))
          .reloadable()
          .describe(
              "Address, or list of addresses, of the [Consul API](consul-api.md). `[]` turns it"
                  + " off.");
  private static final Key<List<InetSocketAddress>> ADMIN_ADDR =
      Key.of("discovery.consul_api_admin_addr", Types.listOf(Types.ADDRESS))
          .orElse(List.of())
          .reloadable()
          .describe("Further loopback addresses of that API, which require an admin's token.");
  private static final Key<AnonymousAccess> ANONYMOUS =
      Key.of("discovery.consul_api_anonymous", Types.choice(AnonymousAccess.class))
          .orElse(AnonymousAccess.AUTO)
          .reloadable()
          .describe(
              "What a request [without a token](consul-api.md#access) may do: `none`, `read`,"
                  + " `write` or `auto`.");
  private static final Key<String> DEFAULT_TOKEN =
      Key.of("discovery.consul_api_default_token", Types.TEXT)
          .secret()
          .reloadable()
          .describe("The token for [requests without one](consul-api.md#access).");
  private static final Key<Long> WATCHERS_MAX =
      Key.of("discovery.consul_api_max_watchers", Types.number(1, 1_000_000))
          .orElse(16_384L)
          .describe(
              "The most blocking queries that may wait. The limit on connections is 1,024"
                  + " higher.");

  static final String TLS = "discovery.consul_api_tls";
  private static final Key<List<InetSocketAddress>> TLS_ADDR =
      addressKeyOf(TLS)
          .describe(
              "With `[discovery.consul_api_tls]`, the addresses that serve the Consul API [with"
                  + " TLS](consul-api.md#tls).");
  private static final KeyPairKeys KEY_PAIR =
      KeyPairKeys.of(TLS, "Server certificate or chain, PEM or DER.");

  /// This is a table of its own, so that a release that cannot check clients leaves the port closed.
  static final String MTLS = "discovery.consul_api_mtls";

  private static final Key<List<InetSocketAddress>> MTLS_ADDR =
      addressKeyOf(MTLS)
          .describe(
              "With `[discovery.consul_api_mtls]`, the addresses that serve the Consul API"
                  + " [with TLS and client certificates](consul-api.md#tls). Excludes"
                  + " `consul_api_tls`.");
  private static final KeyPairKeys MTLS_KEY_PAIR =
      KeyPairKeys.of(MTLS, "Server certificate or chain, PEM or DER.");
  private static final Key<Path> CLIENT_CA =
      Key.of(MTLS + ".ca_file", Types.PATH)
          .reloadable()
          .describeDefault("required with `consul_api_mtls`")
          .describe(
              "The CAs of the clients. A directory of files is also accepted, but not watched.");

  private static Key<List<InetSocketAddress>> addressKeyOf(String table) {
    return Key.of(table + ".addr", Types.listOf(Types.ADDRESS))
        .orElse(List.of(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 8501)))
        .reloadable();
  }

  @Override
  public Class<ConsulApiConfig> type() {
    return ConsulApiConfig.class;
  }

  @Override
  public Component<ConsulApiConfig> create(DiscoveryContext context, ConsulApiConfig config) {
    return new ConsulApiComponent(context, config);
  }

  @Override
  public List<Key<?>> keys() {
    return Stream.concat(
            KEY_PAIR
                .and(ADDR, ADMIN_ADDR, ANONYMOUS, DEFAULT_TOKEN, WATCHERS_MAX, TLS_ADDR)
                .stream(),
            MTLS_KEY_PAIR.and(MTLS_ADDR, CLIENT_CA).stream())
        .toList();
  }

  @Override
  public void check(Values values) {
    checkExposure(values, ADDR);
    KEY_PAIR.check(values);
    MTLS_KEY_PAIR.check(values);
    if (values.find(ADMIN_ADDR).orElse(List.of()).stream()
        .anyMatch(each -> !each.getAddress().isLoopbackAddress() || each.getPort() == 0)) {
      values.reject(
          ADMIN_ADDR.path() + " must have only loopback addresses, with a port other than 0");
    }
    if (values.has(TLS)) {
      checkExposure(values, TLS_ADDR);
    }
    if (values.has(MTLS)) {
      checkExposure(values, MTLS_ADDR);
      if (values.has(TLS)) {
        values.reject("specify either [" + TLS + "] or [" + MTLS + "]");
      }
      values.require(CLIENT_CA);
    }
  }

  private static void checkExposure(Values values, Key<List<InetSocketAddress>> addresses) {
    if (ConsulApiConfig.isLoopback(values.find(addresses).orElse(List.of()))) {
      return;
    }
    String listener = addresses.path() + " (" + values.origin(addresses) + ")";
    boolean hasTokens = AccessKeys.requiresToken(values);
    AnonymousAccess anonymous = values.find(ANONYMOUS).orElse(AnonymousAccess.NONE);
    if (anonymous == AnonymousAccess.AUTO && !hasTokens) {
      values.reject(
          listener
              + " is not a loopback address, so clients need a token, but no user has one: create"
              + " one with `verdigris access token`, or set "
              + ANONYMOUS.path()
              + " = \"read\"");
    } else if (anonymous == AnonymousAccess.WRITE && !addresses.equals(MTLS_ADDR)) {
      values.warn(
          "any client that can reach "
              + listener
              + " can register services and make this node send requests, because "
              + ANONYMOUS.path()
              + " is \"write\": list only loopback addresses there, or give the clients tokens and"
              + " change \"write\" to \"read\" or \"none\"");
    }
  }

  @Override
  public ConsulApiConfig read(Values values) {
    return new ConsulApiConfig(
        values.get(ADDR),
        values.get(ADMIN_ADDR),
        values.get(ANONYMOUS),
        values.find(DEFAULT_TOKEN).map(TokenHash::of).orElse(null),
        values.get(WATCHERS_MAX).intValue(),
        readTls(values));
  }

  private static ConsulApiConfig.@Nullable Tls readTls(Values values) {
    if (values.has(MTLS)) {
      return new ConsulApiConfig.Tls(
          values.get(MTLS_ADDR), MTLS_KEY_PAIR.get(values), values.get(CLIENT_CA));
    }
    return values.has(TLS)
        ? new ConsulApiConfig.Tls(values.get(TLS_ADDR), KEY_PAIR.get(values), null)
        : null;
  }
}
