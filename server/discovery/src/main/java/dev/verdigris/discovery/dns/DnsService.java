package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.SampleCatalog;
import dev.verdigris.discovery.queries.QueryIndex;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.node.status.NodeProblem;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// The running DNS server with its zones.
final class DnsService implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(DnsService.class);

  private final Catalog catalog;
  private final Supplier<QueryIndex> queries;
  private final Supplier<LiveQueries> liveQueries;
  private final DnsStats stats;
  private final DnsServer server;
  private volatile List<SqlZone> zones = List.of();

  DnsService(
      Catalog catalog,
      Supplier<QueryIndex> queries,
      Supplier<LiveQueries> liveQueries,
      DnsConfig config,
      DnsStats stats)
      throws IOException {
    this.catalog = catalog;
    this.queries = queries;
    this.liveQueries = liveQueries;
    this.stats = stats;
    warmUp(config);
    this.zones = zonesFor(config);
    try {
      this.server =
          new DnsServer(
              config.addresses(),
              new Responder(catalog, queries, zones, config, stats),
              DnsServer.TcpLimits.DEFAULT,
              stats);
    } catch (IOException failure) {
      zones.forEach(SqlZone::close);
      throw failure;
    }
    LOG.log(
        Level.INFO, "serving DNS addresses={0} domain={1}", server.addresses(), config.domain());
  }

  /// Answers queries from a [SampleCatalog], so that the first real query is as fast as later ones.
  private static void warmUp(DnsConfig config) throws IOException {
    var responder =
        new Responder(
            SampleCatalog.create(), () -> QueryIndex.EMPTY, List.of(), config, new DnsStats());
    Name name = Name.fromString(SampleCatalog.SERVICE + ".service." + config.domain(), Name.root);
    for (int type : List.of(Type.A, Type.SRV)) {
      byte[] query = Message.newQuery(Record.newRecord(name, type, DClass.IN)).toWire();
      var _ = responder.respond(query, Transport.UDP, Runnable::run);
    }
  }

  /// Applies everything but the addresses. A zone whose definition is unchanged keeps its records.
  void reconfigure(DnsConfig config) {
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
              .orElseGet(
                  () -> SqlZone.start(definition, catalog, liveQueries.get(), SqlZone.ROWS_MAX)));
    }
    return List.copyOf(next);
  }

  DnsServer server() {
    return server;
  }

  List<NodeProblem> problems() {
    return zones.stream().flatMap(zone -> Stream.ofNullable(zone.problem())).toList();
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
