package dev.verdigris.discovery.dns;

import dev.verdigris.admin.AdminRoute;
import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.queries.QueryIndex;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.status.NodeProblem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Serves DNS. Without an address, it loads neither the server nor the DNS library.
final class DnsFrontEnd implements Component<DnsConfig> {
  private final Catalog catalog;
  private final Supplier<Map<String, Host>> hosts;
  private final Supplier<QueryIndex> queries;
  private final Supplier<LiveQueries> liveQueries;
  private final DnsConfig config;
  private final Supplier<DnsConfig> latestConfig;
  private final SocketBinder sockets;
  private final CompletableFuture<Void> mayServe;
  private final DnsStats stats = new DnsStats();
  private volatile @Nullable DnsService service;

  DnsFrontEnd(
      Catalog catalog,
      Supplier<Map<String, Host>> hosts,
      Supplier<QueryIndex> queries,
      Supplier<LiveQueries> liveQueries,
      DnsConfig config,
      Supplier<DnsConfig> latestConfig,
      SocketBinder sockets,
      CompletableFuture<Void> mayServe) {
    this.latestConfig = latestConfig;
    this.sockets = sockets;
    this.mayServe = mayServe;
    this.catalog = catalog;
    this.hosts = hosts;
    this.queries = queries;
    this.liveQueries = liveQueries;
    this.config = config;
  }

  /// Uses the latest addresses, so that a restart as a new actor does not reopen a removed one.
  @Override
  public void start() throws IOException {
    DnsConfig latest = latestConfig.get();
    try {
      apply(latest);
    } catch (IOException failure) {
      if (latest.equals(config)) {
        throw failure;
      }
      apply(config); // A reload that failed must not stop the node. The next one reports it.
    }
  }

  @Override
  public void reload(DnsConfig next) throws ReloadFailedException {
    try {
      apply(next);
    } catch (IOException failure) {
      throw new ReloadFailedException(String.valueOf(failure.getMessage()), failure);
    }
  }

  private void apply(DnsConfig next) throws IOException {
    DnsService started = service;
    if (started != null) {
      started.reconfigure(next);
    } else if (!next.addresses().isEmpty()) {
      service =
          new DnsService(catalog, hosts, queries, liveQueries, next, stats, sockets, mayServe);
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
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(
        new AdminRoute<LookupRequest>(
            LookupRequest::fromJson,
            (request, replies) ->
                replies.json(
                    CatalogLookup.respond(request, catalog, queries, latestConfig.get()))));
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

  /// Returns the problems of the SQL zones and the recursors.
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
