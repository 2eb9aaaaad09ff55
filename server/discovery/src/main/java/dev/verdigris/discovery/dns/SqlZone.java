package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.dns.SqlZoneRecords.InvalidException;
import dev.verdigris.live.EventStream;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.ParameterExpander;
import dev.verdigris.live.Start;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;

/// A zone whose records are the rows of a live query, which a virtual thread keeps in memory.
///
/// While the query fails, the zone answers SERVFAIL. The problem is not critical, because a dropped
/// table would make every node unhealthy at once. The query is retried, because its tables may
/// arrive later by replication.
final class SqlZone implements Zone, AutoCloseable {
  private static final System.Logger LOG = Component.logger(SqlZone.class);

  /// A zone with more rows fails.
  static final int ROWS_MAX = 250_000;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /// The delay after an unusable result, which may have been expensive to read.
  private static final Duration INVALID_RETRY_DELAY = Duration.ofSeconds(15);

  private static final Answer UNAVAILABLE =
      new Answer.Failure(
          Rcode.SERVFAIL,
          ExtendedErrorCodeOption.NOT_READY,
          "the query of this zone has no result yet; see `verdigris health`");

  private final DnsConfig.SqlZone config;
  private final Name origin;
  private final Catalog catalog;
  private final LiveQueries liveQueries;
  private final int rowsMax;
  private final Thread thread;
  private final CompletableFuture<Void> firstLoad = new CompletableFuture<>();
  private volatile @Nullable SqlZoneTable table;
  private volatile @Nullable NodeProblem problem;
  private volatile int recordCount;
  private volatile int invalidRowCount;
  private volatile boolean closed;

  private SqlZone(DnsConfig.SqlZone config, Catalog catalog, LiveQueries liveQueries, int rowsMax) {
    this.catalog = catalog;
    this.config = config;
    this.origin = Names.child(config.name(), Name.root);
    this.liveQueries = liveQueries;
    this.rowsMax = rowsMax;
    this.thread = Thread.ofVirtual().name("dns-zone").unstarted(this::run);
  }

  static SqlZone start(
      DnsConfig.SqlZone config, Catalog catalog, LiveQueries liveQueries, int rowsMax) {
    var zone = new SqlZone(config, catalog, liveQueries, rowsMax);
    zone.thread.start();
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
    return current == null ? UNAVAILABLE : current.lookup(name, type);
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
    closed = true;
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      awaitCaughtUp();
      while (!closed) {
        Duration delay = RETRY_DELAY;
        try {
          subscribe();
        } catch (InvalidException | RuntimeException failure) {
          fail(FailureReason.of(failure));
          delay = failure instanceof InvalidException ? INVALID_RETRY_DELAY : RETRY_DELAY;
        }
        Thread.sleep(delay);
      }
    } catch (InterruptedException _) {
      // The zone was closed.
    }
  }

  /// Until the node has caught up, its tables may be missing or incomplete.
  private void awaitCaughtUp() throws InterruptedException {
    var changes = new Semaphore(0);
    try (var _ = catalog.watch(Topic.Listing.NODES, changes::release)) {
      while (!catalog.isReady()) {
        changes.acquire();
      }
    }
  }

  /// Reads the live query until its stream ends. The last records are served until the next
  /// subscription has a result or fails.
  private void subscribe() throws InvalidException, InterruptedException {
    var wakeUps = new Semaphore(0);
    var loader = new SqlZoneLoader(origin, rowsMax);
    try (EventStream events =
        liveQueries
            .subscribe(
                config.query(),
                statement -> new ParameterExpander(statement).text(),
                new Start.Rows())
            .events()) {
      while (!closed) {
        wakeUps.drainPermits();
        byte[] lines = events.next(wakeUps::release);
        if (lines != null) {
          loader.accept(lines);
          publish(loader);
        } else if (events.isEnded()) {
          return;
        } else {
          wakeUps.acquire();
        }
      }
    }
  }

  private void publish(SqlZoneLoader loader) {
    if (!loader.isComplete()) {
      return;
    }
    loader.table().publish();
    recordCount = loader.table().size();
    invalidRowCount = loader.invalidRowCount();
    if (table == null) {
      LOG.log(Level.INFO, "serving a DNS zone zone={0} records={1}", config.name(), recordCount);
    }
    problem = null;
    table = loader.table();
    firstLoad.complete(null);
  }

  private void fail(String cause) {
    if (closed) {
      return;
    }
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
