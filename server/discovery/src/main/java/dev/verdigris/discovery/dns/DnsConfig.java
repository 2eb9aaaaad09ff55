package dev.verdigris.discovery.dns;

import java.net.InetSocketAddress;
import java.util.List;

/// The `dns_` keys of `[discovery]`.
///
/// @param addresses where to listen on UDP and TCP; empty if DNS is off
/// @param domain the domain of the catalog, in lowercase and without a final dot
/// @param onlyPassing whether to leave out instances with a warning
/// @param udpBytesMax the size limit of a UDP response to a client with EDNS
/// @param recursors the servers that resolve the host names of instances; may be empty
/// @param forwards whether they also get the queries for other domains
/// @param forwardNetworks the clients whose queries are forwarded, besides those on loopback
public record DnsConfig(
    List<InetSocketAddress> addresses,
    String domain,
    int ttlSeconds,
    boolean onlyPassing,
    boolean nearestFirst,
    int udpBytesMax,
    List<SqlZone> zones,
    List<InetSocketAddress> recursors,
    boolean forwards,
    List<Network> forwardNetworks) {

  /// A zone that is defined by a query.
  ///
  /// @param name in lowercase and without a final dot
  /// @param onlyRoutable whether to leave out the records of hosts that are not routable
  /// @param onlyKnownHosts whether a host that this node does not know counts as one of those
  public record SqlZone(
      String name, String query, int ttlSeconds, boolean onlyRoutable, boolean onlyKnownHosts) {
    public SqlZone(String name, String query, int ttlSeconds) {
      this(name, query, ttlSeconds, true, false);
    }

    /// @throws dev.verdigris.discovery.environment.ResultListener.InvalidResultException if a zone's
    ///     query must not return these columns
    public static void checkColumns(List<String> columns) {
      SqlZoneRecords.checkColumns(columns);
    }
  }

  public DnsConfig {
    addresses = List.copyOf(addresses);
    zones = List.copyOf(zones);
    recursors = List.copyOf(recursors);
    forwardNetworks = List.copyOf(forwardNetworks);
  }

  /// Returns these settings with another query for the zone `name`.
  public DnsConfig withZoneQuery(String name, String query) {
    List<SqlZone> changed =
        zones.stream()
            .map(zone ->
                zone.name().equals(name)
                    ? new SqlZone(
                        name, query, zone.ttlSeconds(), zone.onlyRoutable(), zone.onlyKnownHosts())
                    : zone)
            .toList();
    return new DnsConfig(
        addresses,
        domain,
        ttlSeconds,
        onlyPassing,
        nearestFirst,
        udpBytesMax,
        changed,
        recursors,
        forwards,
        forwardNetworks);
  }

  /// Creates settings without forwarding.
  public DnsConfig(
      List<InetSocketAddress> addresses,
      String domain,
      int ttlSeconds,
      boolean onlyPassing,
      boolean nearestFirst,
      int udpBytesMax,
      List<SqlZone> zones,
      List<InetSocketAddress> recursors) {
    this(
        addresses,
        domain,
        ttlSeconds,
        onlyPassing,
        nearestFirst,
        udpBytesMax,
        zones,
        recursors,
        false,
        List.of());
  }
}
