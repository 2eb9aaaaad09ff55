package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.dns.SqlZoneRecords.InvalidException;
import dev.verdigris.discovery.environment.ResultListener;
import dev.verdigris.discovery.environment.SkippedRows;
import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.runtime.QueryFollower;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;

/// A zone whose records are the rows of a live query, which a [QueryFollower] keeps in memory.
///
/// While the query fails, the zone answers SERVFAIL. The problem is not critical, because a dropped
/// table would make every node unhealthy at once.
final class SqlZone implements Zone, AutoCloseable {
  private static final System.Logger LOG = Component.logger(SqlZone.class);

  /// A zone with more rows fails.
  static final int ROWS_MAX = 250_000;

  private static final Answer UNAVAILABLE =
      new Answer.Failure(
          Rcode.SERVFAIL,
          ExtendedErrorCodeOption.NOT_READY,
          "the query of this zone has no result yet; see `verdigris doctor`");

  private final DnsConfig.SqlZone config;
  private final Name origin;
  private final Catalog catalog;
  private final Supplier<Map<String, Host>> hosts;
  private final LiveQueries liveQueries;
  private final int rowsMax;
  private final Catalog.Watch readiness;
  private final CompletableFuture<Void> firstLoad = new CompletableFuture<>();
  private volatile @Nullable SqlZoneTable table;
  private volatile @Nullable NodeProblem problem;
  private volatile int recordCount;
  private volatile int invalidRowCount;
  private @Nullable QueryFollower follower; // guarded by `this`
  private boolean isClosed; // guarded by `this`

  private SqlZone(
      DnsConfig.SqlZone config,
      Catalog catalog,
      Supplier<Map<String, Host>> hosts,
      LiveQueries liveQueries,
      int rowsMax) {
    this.catalog = catalog;
    this.hosts = config.onlyRoutable() ? hosts : Map::of;
    this.config = config;
    this.origin = Names.child(config.name(), Name.root);
    this.liveQueries = liveQueries;
    this.rowsMax = rowsMax;
    this.readiness = catalog.watch(Topic.Listing.NODES, this::followIfReady);
  }

  /// @param hosts returns the current hosts by name, and the same map while they are unchanged
  static SqlZone start(
      DnsConfig.SqlZone config,
      Catalog catalog,
      Supplier<Map<String, Host>> hosts,
      LiveQueries liveQueries,
      int rowsMax) {
    var zone = new SqlZone(config, catalog, hosts, liveQueries, rowsMax);
    zone.followIfReady();
    return zone;
  }

  DnsConfig.SqlZone config() {
    return config;
  }

  @Override
  public Name origin() {
    return origin;
  }

  @Override
  public int ttlSeconds() {
    return config.ttlSeconds();
  }

  @Override
  public Answer lookup(Name name, int type) {
    SqlZoneTable current = table;
    return current == null ? UNAVAILABLE : current.lookup(name, type, hosts.get());
  }

  /// The result completes when the zone is served for the first time.
  CompletableFuture<Void> firstLoad() {
    return firstLoad;
  }

  /// Returns why the zone cannot be served, or null.
  @Nullable NodeProblem problem() {
    return problem;
  }

  int recordCount() {
    return recordCount;
  }

  int invalidRowCount() {
    return invalidRowCount;
  }

  @Override
  public void close() {
    readiness.close();
    QueryFollower started;
    synchronized (this) {
      isClosed = true;
      started = follower;
    }
    if (started != null) {
      started.close();
      started.awaitEnd();
    }
  }

  /// Until the node has caught up, its tables may be missing or incomplete.
  private synchronized void followIfReady() {
    if (follower == null && !isClosed && catalog.isReady()) {
      follower = QueryFollower.start(liveQueries, config.query(), new Loader());
    }
  }

  /// The state of one subscription.
  private record Result(SqlZoneRecords records, SqlZoneTable table, SkippedRows skipped) {
    void apply(ResultListener.Row row) {
      table.remove(row.id());
      skipped.remove(row.id());
      List<@Nullable String> values = row.values();
      if (values != null) {
        try {
          table.put(row.id(), records.convert(values));
        } catch (InvalidException invalid) {
          skipped.add(row.id(), values, String.valueOf(invalid.getMessage()));
        }
      }
    }
  }

  /// Applies rows as they arrive, so that the row limit also bounds the memory for the initial result.
  /// The last records are served until the next subscription has a result or fails.
  private final class Loader implements ResultListener {
    private @Nullable Result result;

    @Override
    public void onColumns(List<String> names) {
      result =
          new Result(
              new SqlZoneRecords(origin, names),
              new SqlZoneTable(origin, !(config.onlyRoutable() && config.onlyKnownHosts())),
              new SkippedRows(LOG, "skipping a row of a DNS zone zone=" + config.name()));
    }

    @Override
    public void onRows(List<Row> rows, boolean isComplete) {
      Result current = Objects.requireNonNull(result);
      rows.forEach(current::apply);
      if (current.table.size() + current.skipped.count() > rowsMax) {
        throw new InvalidResultException(
            "it returns more than " + rowsMax + " rows; narrow it with WHERE");
      }
      if (isComplete) {
        publish(current);
      }
    }

    @Override
    public void onFailure(String reason) {
      result = null;
      fail(reason);
    }
  }

  private void publish(Result result) {
    result.table.publish();
    recordCount = result.table.size();
    invalidRowCount = result.skipped.count();
    if (table == null) {
      LOG.log(Level.INFO, "serving a DNS zone zone={0} records={1}", config.name(), recordCount);
    }
    problem = null;
    table = result.table;
    firstLoad.complete(null);
  }

  private void fail(String cause) {
    table = null;
    recordCount = 0;
    invalidRowCount = 0;
    String reason =
        "the query of the DNS zone "
            + config.name()
            + " failed: "
            + cause
            + "; correct it in discovery.dns_zones";
    NodeProblem previous = problem;
    if (previous == null || !previous.message().equals(reason)) {
      LOG.log(Level.WARNING, "cannot load a DNS zone zone={0} reason={1}", config.name(), cause);
      problem =
          new NodeProblem(
              ProblemCode.DNS_ZONE_FAILING,
              previous == null ? Instant.now() : previous.since(),
              reason);
    }
  }
}
