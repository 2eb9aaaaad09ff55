package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.frontend.StartupHold;
import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.queries.QueryIndex;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.node.status.NodeProblem;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The running DNS server with its zones.
final class DnsService implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(DnsService.class);

  private final Catalog catalog;
  private final Supplier<Map<String, Host>> hosts;
  private final Supplier<QueryIndex> queries;
  private final Supplier<LiveQueries> liveQueries;
  private final DnsStats stats;
  private final DnsServer server;
  private volatile List<SqlZone> zones = List.of();

  DnsService(
      Catalog catalog,
      Supplier<Map<String, Host>> hosts,
      Supplier<QueryIndex> queries,
      Supplier<LiveQueries> liveQueries,
      DnsConfig config,
      DnsStats stats,
      SocketBinder sockets,
      CompletableFuture<Void> mayServe)
      throws IOException {
    this.catalog = catalog;
    this.hosts = hosts;
    this.queries = queries;
    this.liveQueries = liveQueries;
    this.stats = stats;
    this.zones = zonesFor(config);
    try {
      this.server =
          new DnsServer(
              config.addresses(),
              new Responder(catalog, queries, zones, config, stats),
              DnsServer.TcpLimits.DEFAULT,
              stats,
              sockets,
              StartupHold.extend(mayServe, zones.stream().map(SqlZone::firstLoad).toList()));
    } catch (IOException failure) {
      zones.forEach(SqlZone::close);
      throw failure;
    }
    LOG.log(
        Level.INFO, "serving DNS addresses={0} domain={1}", server.addresses(), config.domain());
  }

  /// A zone whose definition is unchanged keeps its records.
  ///
  /// @throws IOException if a new address cannot be bound, in which case nothing has changed
  void reconfigure(DnsConfig config) throws IOException {
    server.setAddresses(config.addresses());
    List<SqlZone> previous = zones;
    List<SqlZone> next = zonesFor(config);
    server.setResponder(new Responder(catalog, queries, next, config, stats));
    zones = next;
    previous.stream().filter(zone -> !next.contains(zone)).forEach(SqlZone::close);
  }

  private List<SqlZone> zonesFor(DnsConfig config) {
    var next = new ArrayList<SqlZone>();
    for (DnsConfig.SqlZone definition : config.zones()) {
      next.add(
          zones.stream()
              .filter(zone -> zone.config().equals(definition))
              .findFirst()
              .orElseGet(() ->
                  SqlZone.start(definition, catalog, hosts, liveQueries.get(), SqlZone.ROWS_MAX)));
    }
    return List.copyOf(next);
  }

  DnsServer server() {
    return server;
  }

  List<NodeProblem> problems() {
    return Stream.concat(
            zones.stream().flatMap(zone -> Stream.ofNullable(zone.problem())),
            server.recursorProblems().stream())
        .toList();
  }

  int zoneRecordCount() {
    return zones.stream().mapToInt(SqlZone::recordCount).sum();
  }

  int invalidRowCount() {
    return zones.stream().mapToInt(SqlZone::invalidRowCount).sum();
  }

  @Override
  public void close() {
    server.close();
    zones.forEach(SqlZone::close);
  }
}
