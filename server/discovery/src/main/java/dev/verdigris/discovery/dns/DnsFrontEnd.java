package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.queries.QueryIndex;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.node.status.NodeProblem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Serves DNS. Without an address, it loads neither the server nor the DNS library.
final class DnsFrontEnd implements Component<DnsConfig> {
  private final Catalog catalog;
  private final Supplier<QueryIndex> queries;
  private final Supplier<LiveQueries> liveQueries;
  private final DnsConfig config;
  private final DnsStats stats = new DnsStats();
  private volatile @Nullable DnsService service;

  DnsFrontEnd(
      Catalog catalog,
      Supplier<QueryIndex> queries,
      Supplier<LiveQueries> liveQueries,
      DnsConfig config) {
    this.catalog = catalog;
    this.queries = queries;
    this.liveQueries = liveQueries;
    this.config = config;
  }

  @Override
  public void start() throws IOException {
    if (!config.addresses().isEmpty()) {
      service = new DnsService(catalog, queries, liveQueries, config, stats);
    }
  }

  @Override
  public void reload(DnsConfig next) {
    DnsService started = service;
    if (started != null) {
      started.reconfigure(next);
    }
  }

  @Override
  public void stop() {
    DnsService started = service;
    if (started != null) {
      started.close();
    }
  }

  @Override
  public List<Metric> metrics() {
    var metrics = new ArrayList<>(stats.metrics());
    metrics.add(
        Metric.gauge(
            "verdigris_dns_zone_records",
            "Records in the DNS zones that are defined by SQL.",
            () -> read(DnsService::zoneRecordCount)));
    metrics.add(
        Metric.gauge(
            "verdigris_dns_zone_invalid_rows",
            "Rows of SQL zones that are skipped because they define no valid record.",
            () -> read(DnsService::invalidRowCount)));
    return metrics;
  }

  private int read(ToIntFunction<DnsService> count) {
    DnsService started = service;
    return started == null ? 0 : count.applyAsInt(started);
  }

  /// Returns the problems of the SQL zones.
  List<NodeProblem> problems() {
    DnsService started = service;
    return started == null ? List.of() : started.problems();
  }

  @Override
  public List<InetSocketAddress> addresses() {
    DnsService started = service;
    return started == null ? List.of() : started.server().addresses();
  }

  @Override
  public void awaitResponsive() throws InterruptedException {
    DnsService started = service;
    if (started != null) {
      started.server().awaitResponsive();
    }
  }
}
