package dev.verdigris.discovery.regions;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.component.Metric;
import dev.verdigris.component.RegionTables;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.federation.ExportSelection;
import dev.verdigris.discovery.federation.Exporter;
import dev.verdigris.discovery.federation.Importer;
import dev.verdigris.discovery.federation.RegionStore;
import dev.verdigris.discovery.runtime.BugReporter;
import dev.verdigris.discovery.runtime.Worker;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.live.KeyFeed;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Follows the tables for regions. Every host imports, and a node that `bridge_gateways` lists also
/// exports. After a failure it reads everything again, and serves the last imports meanwhile.
final class RegionsComponent implements Component<RegionsConfig> {
  private static final System.Logger LOG = Component.logger(RegionsComponent.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

  /// How long the first lookups of a service wait for its full export.
  private static final Duration DEMAND_WAIT = Duration.ofMillis(1500);

  /// How often the importer applies the passage of time.
  private static final Duration TICK = Duration.ofSeconds(1);

  private static final List<String> TABLES =
      List.of(
          RegionTables.REMOTE_SERVICES,
          RegionTables.REMOTE_DETAILS,
          RegionTables.EXPORTS,
          RegionTables.DETAIL_EXPORTS,
          RegionTables.GATEWAYS,
          RegionTables.REGIONS,
          RegionTables.INTERESTS);

  private final long importedBytesMax;
  private final NodeContext node;
  private final Catalog catalog;
  private final String actor;
  private final Importer importer;
  private final MemoryAccount memory = MemoryPlan.PROCESS.open(MemoryUse.CATALOG);
  private final BugReporter bugs = new BugReporter();
  private final Worker worker = new Worker("discovery-regions", bugs);
  private final Runnable wake = worker.coalescing(this::refresh);
  private RegionsConfig config;
  private boolean hasDemandChanged;
  private @Nullable KeyFeed feed;
  private @Nullable CatalogReader reader;
  private @Nullable Exporter exporter;
  private Catalog.@Nullable Watch watch;
  private TaskQueue.@Nullable Timer timer;

  RegionsComponent(NodeContext node, Catalog catalog, RegionsConfig config, long importedBytesMax) {
    this.node = node;
    this.catalog = catalog;
    this.config = config;
    this.actor = node.actor().toString();
    this.importedBytesMax = importedBytesMax;
    this.importer = new Importer(catalog, settings(), new ImporterHost(), System.nanoTime());
  }

  private final class ImporterHost implements Importer.Host {
    @Override
    public long unixMillis() {
      return System.currentTimeMillis();
    }

    @Override
    public CompletableFuture<Void> onNewDemand() {
      wake.run();
      return new CompletableFuture<Void>()
          .completeOnTimeout(null, DEMAND_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void onBug(Throwable bug) {
      bugs.accept(bug);
    }
  }

  private Importer.Settings settings() {
    return new Importer.Settings(importedBytesMax, config.lastKnownMax(), config.translatesWan());
  }

  /// Imports before the other front ends start, so that they never deny a stored region.
  @Override
  public void start() {
    worker.run(this::refresh);
  }

  @Override
  public void reload(RegionsConfig next) {
    worker.run(() -> {
      config = next;
      importer.reconfigure(settings());
      reset();
      refresh();
    });
  }

  @Override
  public void stop() {
    worker.close(this::reset);
    memory.close();
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.gauge(
            "verdigris_discovery_regions",
            "Other regions that this node answers for.",
            () -> catalog.regions().size()));
  }

  private void refresh() {
    try {
      boolean isFirst = feed == null;
      if (feed == null) {
        feed = node.liveQueries().follow(TABLES, wake);
      }
      List<KeyFeed.Key> keys = feed.take(Integer.MAX_VALUE);
      if (keys == null) { // keys have been lost
        reset();
        wake.run();
        return;
      }
      Map<String, Set<String>> remote =
          select(keys, RegionTables.REMOTE_SERVICES, RegionTables.REMOTE_DETAILS);
      Map<String, Set<String>> exported =
          select(keys, RegionTables.EXPORTS, RegionTables.DETAIL_EXPORTS);
      boolean hasGateways = !select(keys, RegionTables.GATEWAYS).isEmpty() || isFirst;
      boolean hasRegions =
          !select(keys, RegionTables.REGIONS, RegionTables.INTERESTS).isEmpty() || hasGateways;
      if (hasRegions || !remote.isEmpty()) {
        read(rows -> load(rows, hasRegions, isFirst, remote));
        report(importer.incomplete());
        memory.set(importer.bytes());
      }
      if (hasGateways) {
        setGateway(read(RegionRows::isGateway));
      }
      String want = RegionStore.WANT + catalog.localNode().datacenter();
      hasDemandChanged |=
          hasRegions || remote.values().stream().anyMatch(each -> each.contains(want));
      if (watch != null) {
        export(exported.getOrDefault(actor, Set.of()), hasGateways);
      } else {
        node.problems().clear(ProblemCode.BRIDGE_FAILING);
      }
      if (watch == null && catalog.regions().isEmpty()) {
        closeReader(); // Most clusters have no regions, and should not pay for a connection.
      }
      renewInterests();
      wakeAfter(catalog.regions().isEmpty() && watch == null ? null : TICK);
    } catch (NodeStoppingException stopping) {
      throw stopping;
    } catch (RuntimeException failure) {
      raise("the tables for regions cannot be used: " + FailureReason.of(failure));
      if (watch != null) {
        suspendExport(FailureReason.of(failure));
      }
      reset();
      wakeAfter(RETRY_DELAY);
    }
  }

  @Override
  public List<HealthProblem> healthProblems() {
    return bugs.problems();
  }

  private boolean load(
      RegionRows rows, boolean hasRegions, boolean isFirst, Map<String, Set<String>> touched) {
    if (hasRegions) {
      importer.loadRegions(rows, isFirst);
    }
    importer.loadServices(rows, touched);
    return true;
  }

  /// A node that cannot write still imports, and serves what other hosts have asked for.
  private void renewInterests() {
    long now = System.currentTimeMillis();
    try {
      boolean isNewPeriod =
          importer.renewInterests(
              System.nanoTime(),
              (region, services) ->
                  write(rows -> services.forEach(each -> rows.storeInterest(region, each, now))));
      if (isNewPeriod && watch != null) {
        write(rows -> rows.deleteExpiredInterests(now));
      }
    } catch (StoreException | SqliteException failure) {
      LOG.log(Level.DEBUG, "cannot store interests reason={0}", failure.getMessage());
    }
  }

  /// Returns the keys that belong to these tables: their second columns by their first.
  private static Map<String, Set<String>> select(List<KeyFeed.Key> keys, String... tables) {
    var selected = new HashMap<String, Set<String>>();
    for (KeyFeed.Key key : keys) {
      if (List.of(tables).contains(key.table())) {
        List<String> columns = key.columns();
        selected
            .computeIfAbsent(columns.getFirst(), _ -> new HashSet<>())
            .add(columns.get(Math.min(1, columns.size() - 1)));
      }
    }
    return selected;
  }

  private void report(List<String> incomplete) {
    if (incomplete.isEmpty()) {
      node.problems().clear(ProblemCode.REGIONS_INCOMPLETE);
    } else {
      raise(
          "services of the regions "
              + incomplete
              + " are skipped, because their rows are invalid or exceed"
              + " their share of the memory; export fewer services there, or raise "
              + MemoryPlan.SETTING);
    }
  }

  private void raise(String reason) {
    if (node.problems().raise(ProblemCode.REGIONS_INCOMPLETE, reason)) {
      LOG.log(Level.WARNING, "discovery across regions is incomplete reason={0}", reason);
    }
  }

  private void setGateway(boolean isGateway) {
    if (isGateway && watch == null) {
      watch = catalog.watch(Topic.Listing.ALL, wake);
    } else if (!isGateway && watch != null) {
      watch.close();
      watch = null;
      exporter = null;
    }
  }

  /// Writes the rows that differ from the export, also if a client has changed them.
  ///
  /// @param touched the services whose rows were written since the last call
  private void export(Set<String> touched, boolean haveGatewaysChanged) {
    if (!catalog.isReady() || !catalog.isComplete(Topic.Listing.ALL)) {
      suspendExport(catalog.isReady() ? catalog.incompleteReason() : "it is not ready");
      return;
    }
    boolean isFirst = exporter == null;
    Exporter current =
        exporter == null
            ? new Exporter(catalog, new ExportSelection(config.services(), config.exportedMax()))
            : exporter;
    exporter = current;
    Exporter.Changes changes = read(rows -> current.update(rows, touched, hasDemandChanged));
    hasDemandChanged = false;
    if (!catalog.isComplete(Topic.Listing.ALL)) { // It has overflowed meanwhile.
      exporter = null;
      return;
    } else if (!changes.isEmpty()) {
      write(rows -> rows.export(changes));
    }
    node.problems().clear(ProblemCode.BRIDGE_FAILING);
    if ((isFirst || haveGatewaysChanged) && read(RegionRows::hasExportsOfFormerGateways)) {
      write(RegionRows::deleteExportsOfFormerGateways);
    }
  }

  /// The gateway polls this node's problems, and stops copying the export while it has this one. A
  /// row could not notify it, because the cause may be that this node cannot write.
  private void suspendExport(String reason) {
    exporter = null;
    String message = "this node cannot update its export to other regions: " + reason;
    if (node.problems().raise(ProblemCode.BRIDGE_FAILING, message) && catalog.isReady()) {
      LOG.log(Level.WARNING, "cannot update the export to other regions reason={0}", reason);
    }
  }

  private <T> T read(Function<RegionRows, T> work) {
    if (reader == null) {
      reader = new CatalogReader(node.store().openReader());
    }
    return reader.read(rows -> work.apply(new RegionRows(rows, actor)));
  }

  private void write(Consumer<RegionRows> work) {
    node.store()
        .transact(
            Deadline.after(WRITE_TIMEOUT),
            session -> {
              work.accept(new RegionRows(new CatalogRows(session::prepare), actor));
              return true;
            });
  }

  private void wakeAfter(@Nullable Duration delay) {
    if (timer != null) {
      timer.cancel();
    }
    timer = delay == null ? null : worker.schedule(delay, wake);
  }

  private void reset() {
    setGateway(false);
    if (feed != null) {
      feed.close();
      feed = null;
    }
    closeReader();
  }

  private void closeReader() {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
