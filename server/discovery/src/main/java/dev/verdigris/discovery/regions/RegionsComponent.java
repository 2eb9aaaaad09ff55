package dev.verdigris.discovery.regions;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.component.Metric;
import dev.verdigris.component.RegionTables;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.runtime.BugReporter;
import dev.verdigris.discovery.runtime.Worker;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.jsontree.JsonTree;
import dev.verdigris.live.EventStream;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.node.health.ProblemCode;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.store.Deadline;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Follows the tables for regions. Every host imports, and a node that `bridge_gateways` lists also
/// exports. After a failure it reads everything again, and serves the last imports meanwhile.
final class RegionsComponent implements Component<RegionsConfig> {
  private static final System.Logger LOG = Component.logger(RegionsComponent.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

  /// The service of the row that tells the bridge that an export is complete.
  private static final String MARKER = "";

  private final NodeContext node;
  private final Catalog catalog;
  private final String actor;
  private final Importer importer;
  private final MemoryAccount memory = MemoryPlan.PROCESS.open(MemoryUse.CATALOG);
  private final BugReporter bugs = new BugReporter();
  private final Worker worker = new Worker("discovery-regions", bugs);
  private final Runnable wake = worker.coalescing(this::refresh);
  private final Map<String, EventStream> updates = new HashMap<>();
  private RegionsConfig config;
  private @Nullable CatalogReader reader;
  private @Nullable Exporter exporter;
  private Catalog.@Nullable Watch watch;
  private TaskQueue.@Nullable Timer timer;

  RegionsComponent(NodeContext node, Catalog catalog, RegionsConfig config, long importedBytesMax) {
    this.node = node;
    this.catalog = catalog;
    this.config = config;
    this.actor = node.actor().toString();
    this.importer = new Importer(catalog, importedBytesMax, bugs);
  }

  /// Imports before the other front ends start, so that they never deny a stored region.
  @Override
  public void start() {
    worker.run(this::refresh);
  }

  @Override
  public void reload(RegionsConfig next) {
    worker.run(
        () -> {
          config = next;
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
      boolean isFirst = updates.isEmpty();
      Map<String, Set<String>> remote = take(RegionTables.REMOTE_SERVICES);
      Map<String, Set<String>> exported = take(RegionTables.EXPORTS);
      boolean hasRegions = !take(RegionTables.REGIONS).isEmpty();
      boolean hasGateways = !take(RegionTables.GATEWAYS).isEmpty() || isFirst;
      if (hasGateways || hasRegions || !remote.isEmpty()) {
        report(read(rows -> importer.load(rows, isFirst ? null : remote)));
        memory.set(importer.bytes());
      }
      if (hasGateways) {
        setGateway(read(rows -> rows.isGateway(actor)));
      }
      if (watch != null && catalog.isReady() && catalog.isComplete(Topic.Listing.ALL)) {
        export(exported.getOrDefault(actor, Set.of()), hasGateways);
      } else if (catalog.regions().isEmpty()) {
        closeReader(); // Most clusters have no regions, and should not pay for a connection.
      }
      if (updates.values().stream().anyMatch(EventStream::isEnded)) { // keys have been lost
        reset();
        wake.run();
      }
    } catch (NodeStoppingException stopping) {
      throw stopping;
    } catch (RuntimeException failure) {
      raise("the tables for regions cannot be used: " + failure.getMessage());
      reset();
      wakeAfter(RETRY_DELAY);
    }
  }

  @Override
  public List<HealthProblem> healthProblems() {
    return bugs.problems();
  }

  /// Returns the keys of a table that were touched since the last call, by their first column.
  private Map<String, Set<String>> take(String table) {
    EventStream events =
        updates.computeIfAbsent(table, _ -> node.liveQueries().updates(table).events());
    var keys = new HashMap<String, Set<String>>();
    for (byte[] lines = events.next(wake); lines != null; lines = events.next(wake)) {
      for (String line : new String(lines, StandardCharsets.UTF_8).lines().toList()) {
        if (JsonTree.parse(line.getBytes(StandardCharsets.UTF_8)) instanceof Map<?, ?> event
            && event.get("notify") instanceof List<?> notification
            && notification.getLast() instanceof List<?> key) {
          keys.computeIfAbsent(String.valueOf(key.getFirst()), _ -> new HashSet<>())
              .add(String.valueOf(key.getLast()));
        }
      }
    }
    return keys;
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
    var services = new HashSet<>(touched);
    boolean isFirst = exporter == null;
    if (exporter == null) {
      exporter = new Exporter(catalog, config, System.nanoTime());
      services.addAll(read(rows -> rows.exportedServices(actor)));
      services.add(MARKER);
    }
    services.addAll(exporter.update(System.nanoTime()));
    wakeAfter(exporter.batchDelay(System.nanoTime()));
    var changes = new HashMap<String, String>();
    for (String each : services) {
      String instances = each.equals(MARKER) ? "[]" : exporter.instances(each);
      if (!instances.equals(read(rows -> rows.exported(actor, each)))) {
        changes.put(each, instances);
      }
    }
    if (!changes.isEmpty()) {
      write(rows -> changes.forEach((service, text) -> rows.export(actor, service, text)));
    }
    if ((isFirst || haveGatewaysChanged) && read(RegionRows::hasExportsOfFormerGateways)) {
      write(RegionRows::deleteExportsOfFormerGateways);
    }
  }

  private <T> T read(Function<RegionRows, T> work) {
    if (reader == null) {
      reader = new CatalogReader(node.store().openReader());
    }
    return reader.read(rows -> work.apply(new RegionRows(rows)));
  }

  private void write(Consumer<RegionRows> work) {
    node.store()
        .transact(
            Deadline.after(WRITE_TIMEOUT),
            session -> {
              work.accept(new RegionRows(new CatalogRows(session::prepare)));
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
    updates.values().forEach(EventStream::close);
    updates.clear();
    closeReader();
  }

  private void closeReader() {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
