package dev.verdigris.discovery.xds;

import dev.verdigris.component.Component;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.KeyPairKeys;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.discovery.frontend.FrontEndType;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/// The `xds_` keys of `[discovery]`, and `[discovery.xds_tls]`.
public final class XdsSection implements FrontEndType<XdsConfig> {
  private static final String TLS = "discovery.xds_tls";

  private static final Key<InetSocketAddress> ADDR =
      Key.of("discovery.xds_addr", Types.ADDRESS)
          .describe("Address of the xDS server, which is off without it.");
  private static final Key<Boolean> ONLY_PASSING =
      Key.of("discovery.xds_only_passing", Types.FLAG)
          .orElse(false)
          .reloadable()
          .describe("Leave out instances with a warning.");
  private static final Key<Boolean> NEAREST_FIRST =
      Key.of("discovery.xds_nearest_first", Types.FLAG)
          .orElse(true)
          .reloadable()
          .describe("Use farther instances only if there is no nearer one.");
  private static final Key<Boolean> ALLOW_ANONYMOUS =
      Key.of("discovery.xds_allow_anonymous", Types.FLAG)
          .orElse(false)
          .reloadable()
          .describe("Allow an address outside loopback without client certificates.");
  private static final KeyPairKeys KEY_PAIR =
      KeyPairKeys.of(TLS, "Server certificate or chain, PEM or DER.");
  private static final Key<Path> CA_FILE =
      Key.of(TLS + ".ca_file", Types.PATH)
          .reloadable()
          .describe("Require a client certificate that this CA has signed.");
  private static final Key<List<Path>> CRL_FILE =
      Key.of(TLS + ".crl_file", Types.listOf(Types.PATH))
          .orElse(List.of())
          .reloadable()
          .describe("One or more revocation lists. Requires `ca_file`.");

  @Override
  public Class<XdsConfig> type() {
    return XdsConfig.class;
  }

  @Override
  public Component<XdsConfig> create(DiscoveryContext context, XdsConfig config) {
    return new XdsFrontEnd(
        context.catalog(),
        context.server().node().scheduler(),
        context.server().node().certificateExpiry(),
        config,
        () -> context.server().latestConfig(DiscoveryConfig.class).frontEnd(XdsConfig.class),
        context.server().sockets());
  }

  @Override
  public List<Key<?>> keys() {
    return KEY_PAIR.and(ADDR, ONLY_PASSING, NEAREST_FIRST, ALLOW_ANONYMOUS, CA_FILE, CRL_FILE);
  }

  @Override
  public void check(Values values) {
    if (values.has(TLS)) {
      KEY_PAIR.check(values);
      if (values.isSet(CRL_FILE)) {
        values.require(CA_FILE);
      }
    }
    InetSocketAddress address = values.find(ADDR).orElse(null);
    if (address != null
        && !address.getAddress().isLoopbackAddress()
        && !values.isSet(CA_FILE)
        && !values.find(ALLOW_ANONYMOUS).orElse(false)) {
      values.reject(ADDR, "", exposureMessage(address));
    }
  }

  static String exposureMessage(InetSocketAddress address) {
    return "the xDS listener at "
        + Types.quoted(address)
        + " would list all services for any client: require client certificates with "
        + CA_FILE.path()
        + ", listen on 127.0.0.1, or set "
        + ALLOW_ANONYMOUS.path()
        + " = true on a trusted network";
  }

  @Override
  public XdsConfig read(Values values) {
    return new XdsConfig(
        values.find(ADDR).orElse(null),
        values.get(ONLY_PASSING),
        values.get(NEAREST_FIRST),
        values.get(ALLOW_ANONYMOUS),
        values.has(TLS) ? tls(values) : null);
  }

  private static XdsConfig.Tls tls(Values values) {
    return new XdsConfig.Tls(
        KEY_PAIR.get(values), values.find(CA_FILE).orElse(null), values.get(CRL_FILE));
  }
}
