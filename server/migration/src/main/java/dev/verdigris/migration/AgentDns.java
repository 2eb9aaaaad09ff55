package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.discovery.definition.GoDuration;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The DNS settings of an agent.
///
/// @param domain in lowercase and without a final dot
/// @param serviceTtls durations, by the pattern of a service's name
/// @param limitsRecords whether an answer may have only some of the instances
/// @param recursors IP addresses or host names, each with an optional port
record AgentDns(
    String domain,
    boolean onlyPassing,
    Map<String, String> serviceTtls,
    long nodeTtlSeconds,
    boolean limitsRecords,
    List<String> recursors) {
  private static final long TTL_SECONDS_MAX = 86_400;
  private static final int DNS_PORT = 53;
  private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d{1,5})");

  /// Prefers the files for what `consul reload` applies, because the API of Consul 1.7 keeps
  /// reporting the values with which the agent has started.
  static AgentDns read(ConsulAgent agent, AgentFiles files) {
    Object reported = agent.settings();
    String domain = text(reported, "DNSDomain").replaceFirst("\\.$", "").toLowerCase(Locale.ROOT);
    Map<String, String> ttls = files.settings().members("dns_config.service_ttl");
    List<String> recursors = files.settings().all("recursors");
    boolean hasTemplate = recursors.stream().anyMatch(each -> each.contains("{{"));
    return new AgentDns(
        domain.isEmpty() ? "consul" : domain,
        files.settingOr(reported, "DNSOnlyPassing", "dns_config.only_passing").equals("true"),
        ttls.isEmpty() ? ApiEntries.strings(agent.settings().get("DNSServiceTTL")) : ttls,
        seconds(files.settingOr(reported, "DNSNodeTTL", "dns_config.node_ttl")),
        !Set.of("", "0")
            .contains(files.settingOr(reported, "DNSARecordLimit", "dns_config.a_record_limit")),
        recursors.isEmpty() || hasTemplate ? texts(reported, "DNSRecursors") : recursors);
  }

  private static long seconds(String duration) {
    Duration parsed = GoDuration.parse(duration);
    return parsed == null ? 0 : parsed.toSeconds();
  }

  /// Returns the TTL that a node gives to all records.
  long ttlSeconds() {
    return Math.clamp(seconds(serviceTtls.getOrDefault("*", "")), 0, TTL_SECONDS_MAX);
  }

  boolean hasOneServiceTtl() {
    return serviceTtls.values().stream().allMatch(each -> seconds(each) == ttlSeconds());
  }

  /// Resolves names now, because a node that is its host's resolver could not do that at its start.
  List<InetSocketAddress> recursorAddresses() {
    return recursors.stream().map(AgentDns::address).distinct().toList();
  }

  /// Resolves a host with an optional port.
  static InetSocketAddress address(String text) {
    Matcher parts = HOST_AND_PORT.matcher(text);
    try {
      return parts.matches()
          ? new InetSocketAddress(
              InetAddress.getByName(parts.group(1)), Integer.parseInt(parts.group(2)))
          : new InetSocketAddress(InetAddress.getByName(text), DNS_PORT);
    } catch (UnknownHostException | IllegalArgumentException _) {
      throw new MigrationException(
          "cannot resolve "
              + text
              + "; replace it with an IP address in the Consul agent's configuration");
    }
  }
}
