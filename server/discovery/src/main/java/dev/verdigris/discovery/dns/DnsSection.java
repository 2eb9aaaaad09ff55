package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Type;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.discovery.frontend.FrontEndType;
import dev.verdigris.node.runtime.NodeContext;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// The `dns_` keys of `[discovery]`, and `[[discovery.dns_zones]]`.
public final class DnsSection implements FrontEndType<DnsConfig> {
  private static final String ZONES = "discovery.dns_zones";
  private static final int ZONES_MAX = 64;
  private static final int DNS_PORT = 53;

  /// Leaves room for the labels of a service, and for the SOA record in a response of 512 bytes.
  private static final int DOMAIN_CHARS_MAX = 128;

  private static final Pattern DOMAIN_SYNTAX = Pattern.compile("[\\w-]{1,63}(\\.[\\w-]{1,63})*");

  /// The UDP size that avoids IP fragmentation on practically every network.
  private static final long NETWORK_UDP_BYTES = 1_232;

  /// The most that HAProxy accepts, and the default on loopback.
  static final int UDP_BYTES_LIMIT = 8_192;

  private static final Type<Long> TTL_SECONDS = Types.number(0, 86_400);

  private static final Key<List<InetSocketAddress>> ADDR =
      Key.of("discovery.dns_addr", Types.listOf(Types.ADDRESS))
          .orElse(List.of(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 8600)))
          .reloadable()
          .describe("Address, or list of addresses, for UDP and TCP. `[]` turns DNS off.");
  private static final Key<String> DOMAIN =
      Key.of("discovery.dns_domain", DnsSection::domain)
          .orElse("consul")
          .reloadable()
          .describe("The domain of services and nodes.");
  private static final Key<Long> TTL =
      Key.of("discovery.dns_ttl_secs", TTL_SECONDS)
          .orElse(0L)
          .reloadable()
          .describe("TTL of their records, up to 86,400.");
  private static final Key<Boolean> ONLY_PASSING =
      Key.of("discovery.dns_only_passing", Types.FLAG)
          .orElse(false)
          .reloadable()
          .describe("Leave out instances with a warning.");
  private static final Key<Boolean> NEAREST_FIRST =
      Key.of("discovery.dns_nearest_first", Types.FLAG)
          .orElse(true)
          .reloadable()
          .describe("[Order](dns.md#order) records by round-trip time.");
  private static final Key<Long> UDP_BYTES_MAX =
      Key.of("discovery.dns_udp_max_bytes", Types.number(512, UDP_BYTES_LIMIT))
          .reloadable()
          .describeDefault("`8192` on loopback, else `1232`")
          .describe("Largest UDP response, from 512 to 8,192.");
  private static final Key<List<InetSocketAddress>> RECURSORS =
      Key.of("discovery.dns_recursors", Types.listOf(DnsSection::recursor))
          .orElse(List.of())
          .reloadable()
          .describe(
              "DNS servers that resolve the [host names of instances](dns.md#host-names), as"
                  + " `IP` or `IP:PORT`.");
  private static final Key<Boolean> FORWARD =
      Key.of("discovery.dns_forward", Types.FLAG)
          .orElse(false)
          .reloadable()
          .describe(
              "Forward [other domains](dns.md#other-domains) to those servers, for clients on"
                  + " loopback.");
  private static final Key<List<Network>> FORWARD_NETWORKS =
      Key.of("discovery.dns_forward_networks", Types.listOf(DnsSection::network))
          .orElse(List.of())
          .reloadable()
          .describe("Further clients for which to forward, in CIDR notation. `/0` is rejected.");
  private static final Key<String> ZONE_NAME =
      Key.of(ZONES + ".*.name", DnsSection::domain)
          .required()
          .reloadable()
          .describe(
              "The domain of a [SQL zone](dns.md#sql-zones). Add one `[[discovery.dns_zones]]`"
                  + " for each.");
  private static final Key<String> ZONE_QUERY =
      Key.of(ZONES + ".*.query", Types.TEXT)
          .required()
          .reloadable()
          .describe("The `SELECT` that returns its records.");
  private static final Key<Long> ZONE_TTL =
      Key.of(ZONES + ".*.ttl_secs", TTL_SECONDS)
          .orElse(0L)
          .reloadable()
          .describe("TTL of its records.");
  private static final Key<Boolean> ZONE_ONLY_ROUTABLE =
      Key.of(ZONES + ".*.only_routable", Types.FLAG)
          .orElse(true)
          .reloadable()
          .describe(
              "Leave out the records of [hosts that are not"
                  + " routable](dns.md#records-of-failed-hosts).");
  private static final Key<Boolean> ZONE_ONLY_KNOWN_HOSTS =
      Key.of(ZONES + ".*.only_known_hosts", Types.FLAG)
          .orElse(false)
          .reloadable()
          .describe(
              "With `only_routable`, also leave out the records of hosts that this node does"
                  + " not know.");

  private static InetSocketAddress recursor(Setting setting) throws InvalidValueException {
    InetAddress ip = NetUtil.createInetAddressFromIpAddressString(Types.TEXT.read(setting));
    return ip == null ? Types.ADDRESS.read(setting) : new InetSocketAddress(ip, DNS_PORT);
  }

  private static Network network(Setting setting) throws InvalidValueException {
    Network network = Network.parse(Types.TEXT.read(setting));
    if (network == null) {
      throw new InvalidValueException(
          setting, "a network with a prefix length above 0, such as \"172.17.0.0/16\"");
    }
    return network;
  }

  private static String domain(Setting setting) throws InvalidValueException {
    if (setting.value() instanceof String text) {
      String name = text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
      if (name.length() <= DOMAIN_CHARS_MAX && DOMAIN_SYNTAX.matcher(name).matches()) {
        return name.toLowerCase(Locale.ROOT);
      }
    }
    throw new InvalidValueException(
        setting,
        "a domain name of at most " + DOMAIN_CHARS_MAX + " characters, such as \"corp.internal\"");
  }

  @Override
  public Class<DnsConfig> type() {
    return DnsConfig.class;
  }

  @Override
  public Component<DnsConfig> create(DiscoveryContext context, DnsConfig config) {
    NodeContext node = context.server().node();
    var frontEnd =
        new DnsFrontEnd(
            context.catalog(),
            context.hosts()::all,
            context.queries()::current,
            node::liveQueries,
            config,
            () -> context.latestConfig(DnsConfig.class, config),
            context.server().sockets(),
            context.mayServe());
    node.problems().addSource(frontEnd::problems);
    return frontEnd;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(
        ADDR,
        DOMAIN,
        TTL,
        ONLY_PASSING,
        NEAREST_FIRST,
        UDP_BYTES_MAX,
        RECURSORS,
        FORWARD,
        FORWARD_NETWORKS,
        ZONE_NAME,
        ZONE_QUERY,
        ZONE_TTL,
        ZONE_ONLY_ROUTABLE,
        ZONE_ONLY_KNOWN_HOSTS);
  }

  @Override
  public void check(Values values) {
    List<String> zones = values.names(ZONES);
    if (zones.size() > ZONES_MAX) {
      values.reject(ZONES + " has " + zones.size() + " zones, but the limit is " + ZONES_MAX);
    }
    if (values.find(FORWARD).orElse(false) && values.find(RECURSORS).orElse(List.of()).isEmpty()) {
      values.reject(FORWARD.path() + " needs at least one server in " + RECURSORS.path());
    }
    var domains = new HashSet<String>();
    values.find(DOMAIN).ifPresent(domains::add);
    for (String zone : zones) {
      String name = values.find(ZONE_NAME, zone).orElse(null);
      if (name != null && !domains.add(name)) {
        values.reject(
            ZONE_NAME,
            zone,
            "the DNS zone "
                + name
                + " has the same name as another zone or as "
                + DOMAIN.path()
                + "; rename it, or combine the queries with UNION ALL");
      }
    }
    List<InetSocketAddress> addresses = values.find(ADDR).orElse(List.of());
    if (addresses.isEmpty() && !zones.isEmpty()) {
      values.warn(ZONES + " has no effect, because " + ADDR.path() + " is empty");
    }
    if (!isLoopback(addresses)) {
      values.warn(
          "any client that can reach "
              + ADDR.path()
              + " ("
              + values.origin(ADDR)
              + ") can look up all services, nodes and zones, because DNS has no authentication:"
              + " keep the address off the internet with a firewall, or list only loopback and"
              + " private addresses there");
    }
  }

  private static boolean isLoopback(List<InetSocketAddress> addresses) {
    return addresses.stream().allMatch(address -> address.getAddress().isLoopbackAddress());
  }

  @Override
  public DnsConfig read(Values values) {
    List<InetSocketAddress> addresses = values.get(ADDR);
    long udpBytesMax = isLoopback(addresses) ? UDP_BYTES_LIMIT : NETWORK_UDP_BYTES;
    return new DnsConfig(
        addresses,
        values.get(DOMAIN),
        Math.toIntExact(values.get(TTL)),
        values.get(ONLY_PASSING),
        values.get(NEAREST_FIRST),
        Math.toIntExact(values.find(UDP_BYTES_MAX).orElse(udpBytesMax)),
        values.names(ZONES).stream().map(zone -> zone(values, zone)).toList(),
        values.get(RECURSORS),
        values.get(FORWARD),
        values.get(FORWARD_NETWORKS));
  }

  private static DnsConfig.SqlZone zone(Values values, String zone) {
    return new DnsConfig.SqlZone(
        values.get(ZONE_NAME, zone),
        values.get(ZONE_QUERY, zone),
        Math.toIntExact(values.get(ZONE_TTL, zone)),
        values.get(ZONE_ONLY_ROUTABLE, zone),
        values.get(ZONE_ONLY_KNOWN_HOSTS, zone));
  }
}
