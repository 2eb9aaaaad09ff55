package dev.verdigris.discovery.loader;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.MissingRows;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.Problem;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.model.SqlInstance;
import dev.verdigris.discovery.model.Status;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The catalog's second source: each row of the queries in `discovery.sql_services` is an instance.
///
/// It owns the task queue `discovery-sql`, so that a large result delays no registration. The public
/// methods are thread-safe.
public final class SqlServices {
  /// Edits are applied in parts of this many instances, which gives health changes their turn.
  private static final int BATCH_INSTANCES = 500;

  /// @param instance null to remove the instance
  private record Edit(InstanceKey key, @Nullable SqlInstance instance) {
    /// Usable instances go first, so that a transaction that replaces those of a service never leaves
    /// it without any.
    static final Comparator<Edit> ORDER =
        Comparator.<Edit, Boolean>comparing(
                each -> each.instance == null || each.instance.status() == Status.CRITICAL)
            .thenComparing(each -> each.key.node());
  }

  private final Environment node;
  private final MemoryCatalog catalog;
  private final HealthTracker health;
  private final Runnable onLoaded;
  private final TaskQueue worker;
  private final Runnable wake;

  /// By name, which also decides between queries that return the same instance. Only the queue
  /// changes it.
  private final Map<String, SqlServiceQuery> queries = new ConcurrentSkipListMap<>();

  /// The names in [#configured] as the queue last read it.
  private Set<String> wanted = Set.of();

  private volatile Map<String, String> configured = Map.of();
  private volatile boolean isStarted;
  private volatile boolean hasTriedAll;

  /// @param onLoaded called when [#isLoading] may have become false; must not block
  SqlServices(Environment node, MemoryCatalog catalog, HealthTracker health, Runnable onLoaded) {
    this.node = node;
    this.catalog = catalog;
    this.health = health;
    this.onLoaded = onLoaded;
    worker = node.newQueue("discovery-sql");
    wake = worker.coalescing(this::updateQueries);
  }

  /// Replaces the queries. One whose text is unchanged keeps its subscription.
  public void configure(Map<String, String> sqlByName) {
    boolean hasChanged = !configured.equals(sqlByName);
    configured = new TreeMap<>(sqlByName);
    if (hasChanged && isStarted) {
      worker.run(this::updateQueries); // From now on, no service of a new query appears empty.
    }
  }

  public boolean isConfigured() {
    return !configured.isEmpty();
  }

  /// Starts the queries. Until the node has its data, their tables may be missing or incomplete.
  void start() {
    isStarted = true;
    if (isConfigured()) {
      wake.run();
    }
  }

  /// Returns whether a starting node still waits for the first result or failure of a query.
  boolean isLoading() {
    return isConfigured() && !hasTriedAll;
  }

  private void updateQueries() {
    var owner = new QueryOwner();
    Map<String, String> current = configured;
    wanted = current.keySet();
    current.forEach((name, sql) ->
        queries
            .computeIfAbsent(name, _ -> new SqlServiceQuery(name, node, catalog, worker, owner))
            .setSql(sql));
    owner.onStateChanged();
  }

  private final class QueryOwner implements SqlServiceQuery.Owner {
    @Override
    public void apply(String query, Set<InstanceKey> keys) {
      var edits = new ArrayList<Edit>(keys.size());
      keys.forEach(key -> edits.add(new Edit(key, choose(key))));
      edits.sort(Edit.ORDER);
      for (int start = 0; start < edits.size(); start += BATCH_INSTANCES) {
        applyBatch(query, edits.subList(start, Math.min(edits.size(), start + BATCH_INSTANCES)));
      }
    }

    @Override
    public void onStateChanged() {
      // A removed query stays until the others have loaded, because one of them may replace it.
      if (queries.values().stream().noneMatch(SqlServiceQuery::isLoading)) {
        for (SqlServiceQuery each : List.copyOf(queries.values())) {
          if (!wanted.contains(each.name)) {
            each.remove();
            queries.remove(each.name);
          }
        }
        publishMissingRows();
        hasTriedAll = true;
        onLoaded.run();
      } else {
        publishMissingRows();
      }
    }
  }

  private void publishMissingRows() {
    var services = new BitSet();
    queries.values().forEach(each -> services.or(each.missingServices()));
    catalog.setMissingRows(new MissingRows(services, !failures().isEmpty()));
  }

  private @Nullable SqlInstance choose(InstanceKey key) {
    for (SqlServiceQuery each : queries.values()) {
      SqlInstance instance = each.get(key);
      if (instance != null) {
        return instance;
      }
    }
    return null;
  }

  private void applyBatch(String query, List<Edit> edits) {
    health.editCatalog(
        edits.stream().map(each -> each.key.node()).collect(Collectors.toSet()),
        editor -> {
          for (Edit each : edits) {
            if (each.instance == null) {
              editor.removeSqlInstance(each.key.node(), each.key.id(), query);
            } else {
              editor.putSqlInstance(each.key.node(), each.instance);
            }
          }
        });
  }

  /// Returns a problem for each query that has no result.
  public List<Problem> failures() {
    return queries.values().stream().flatMap(each -> Stream.ofNullable(each.problem)).toList();
  }

  /// Returns the problem that services do not fit in memory, or null.
  @Nullable Problem overflow() {
    return queries.values().stream()
        .flatMap(each -> Stream.ofNullable(each.overflowSinceMillis))
        .min(Comparator.naturalOrder())
        .map(since -> new Problem(since, Catalog.INCOMPLETE))
        .orElse(null);
  }

  /// Returns the number of instances that the queries define, including those of unknown nodes.
  public int instanceCount() {
    return queries.values().stream().mapToInt(each -> each.instanceCount).sum();
  }

  public int invalidRowCount() {
    return queries.values().stream().mapToInt(each -> each.invalidRowCount).sum();
  }

  void close() {
    worker.close(() -> queries.values().forEach(SqlServiceQuery::unsubscribe));
  }
}
