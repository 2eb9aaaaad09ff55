package dev.verdigris.migration;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.AdminRequest;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.discovery.consulapi.ConsulApiConfig;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The running node on this host, as the steps of a move use it.
///
/// @param api its Consul API, at an address that it does not take from Consul
record LocalNode(NodeLocator locator, Config config, ConsulClient api, VerdigrisClient sql) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  static LocalNode of(NodeLocator locator) throws IOException {
    Config config = locator.readConfig();
    DiscoveryConfig discovery = config.get(DiscoveryConfig.class);
    List<InetSocketAddress> addresses = discovery.frontEnd(ConsulApiConfig.class).plainAddresses();
    if (config.get(ConsulConfig.class).migration() == ConsulConfig.Migration.NONE
        || !discovery.isEnabled()
        || addresses.isEmpty()) {
      throw new MigrationException(
          "this node is not set up for a move from Consul; run `verdigris join --from-consul`,"
              + " which also works on a member");
    }
    String address = locator.addressOf(addresses.getLast());
    return new LocalNode(
        locator,
        config,
        ConsulClient.ofNode(address, locator.token()),
        locator.api().requiringReadyNode());
  }

  DiscoveryConfig discovery() {
    return config.get(DiscoveryConfig.class);
  }

  void query(Statement query, Consumer<List<@Nullable Object>> rows) {
    sql.query(query, TIMEOUT, rows::accept);
  }

  void execute(List<Statement> transaction) {
    sql.transact(transaction, TIMEOUT);
  }

  ConfigFragment fragment(String name) {
    return ConfigFragment.of(locator.configFile().toAbsolutePath(), name);
  }

  List<@Nullable Object> ask(AdminRequest request) {
    try (AdminClient admin = locator.admin()) {
      return request.send(admin);
    }
  }

  <R extends AdminReply> List<R> fetch(AdminRequest request, Function<Object, R> reader) {
    try (AdminClient admin = locator.admin()) {
      return request.fetch(admin, reader);
    }
  }

  /// Returns the names of the hosts that run Verdigris.
  Set<String> hosts() {
    var names = new HashSet<String>();
    query(
        Statement.of("SELECT name FROM discovery_nodes WHERE actor <> ''"),
        row -> names.add(String.valueOf(row.getFirst())));
    return names;
  }

  /// Keys and tokens belong to one Consul datacenter, but to all datacenters of a cluster.
  void requireDatacenterOf(ConsulAgent consul) {
    List<String> names = new ArrayList<>();
    query(
        Statement.of("SELECT DISTINCT datacenter FROM discovery_nodes WHERE actor <> ''"),
        row -> names.add(String.valueOf(row.getFirst())));
    if (!names.stream().allMatch(consul.datacenter()::equalsIgnoreCase)) {
      throw new MigrationException(
          "this Consul agent is in the datacenter %s, but the cluster has nodes in %s, and they share one KV store; create a cluster for each datacenter, and connect them as regions"
              .formatted(consul.datacenter(), String.join(" and ", names)));
    }
  }
}
