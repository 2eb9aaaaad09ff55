package dev.verdigris.discovery.loader;

import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.MissingRows;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.Problem;
import dev.verdigris.discovery.environment.ResultListener;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.model.SqlInstance;
import dev.verdigris.time.Moment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// One entry of `discovery.sql_services`: its subscription, and what lookups may conclude from it.
/// Confined to the queue of [SqlServices], except for the volatile fields.
///
/// The catalog keeps the instances of the last result until the next one is complete, also while the
/// query fails. A new result therefore changes only what differs.
final class SqlServiceQuery {
  private static final System.Logger LOG = Environment.logger(SqlServices.class);

  /// A query that has no result after this time counts as failed until it has one.
  private static final Duration LOAD_WAIT_MAX = Duration.ofSeconds(30);

  /// The same while the previous result is served, which is better than errors.
  private static final Duration RELOAD_WAIT_MAX = Duration.ofMinutes(5);

  /// A result that does not fit is read again after this time, plus 20 times that of its last load.
  private static final Duration RELOAD_DELAY = Duration.ofSeconds(5);

  /// What a query needs from [SqlServices].
  interface Owner {
    /// Shows the chosen row of each key in the catalog.
    void apply(String query, Set<InstanceKey> keys);

    /// Reports that [#isLoading], [#problem] or [#missingServices] may have changed.
    void onStateChanged();
  }

  final String name;

  /// Why the query has no result; null if it has one.
  volatile @Nullable Problem problem;

  /// The Unix time in milliseconds since which services do not fit; null if all do.
  volatile @Nullable Long overflowSinceMillis;

  volatile int instanceCount;
  volatile int invalidRowCount;

  private final Environment node;
  private final MemoryCatalog catalog;
  private final TaskQueue worker;
  private final Owner owner;
  private String sql = "";
  private @Nullable Subscription subscription;
  private @Nullable SqlResult result;

  /// Whether the catalog shows [#result].
  private boolean isApplied;

  /// Whether the subscription has neither returned a result nor failed.
  private boolean isLoading;

  private Moment loadBegan;
  private Duration loadDuration = Duration.ZERO;
  private BitSet missingServices = new BitSet();
  private int publishedOmissions;
  private long chargedBytes;

  /// The size of the result that the catalog shows.
  private long appliedBytes;

  SqlServiceQuery(
      String name, Environment node, MemoryCatalog catalog, TaskQueue worker, Owner owner) {
    this.name = name;
    this.node = node;
    this.catalog = catalog;
    this.worker = worker;
    this.owner = owner;
    loadBegan = node.now();
    problem = new Problem(node.unixMillis(), describe("has no result yet"));
  }

  /// Passes the events of one subscription to the queue, and ignores them once it has been replaced.
  private final class Subscription implements ResultListener {
    private CatalogStore.@Nullable Follower follower;
    private TaskQueue.@Nullable Timer timer;

    @Override
    public void onColumns(List<String> names) {
      run(() -> beginResult(names));
    }

    @Override
    public void onRows(List<Row> rows, boolean isComplete) {
      run(() -> accept(rows, isComplete));
    }

    @Override
    public void onFailure(String reason) {
      run(() -> {
        discardResult();
        fail(reason + "; correct it in discovery.sql_services");
      });
    }

    private void run(Runnable task) {
      worker.run(() -> {
        if (subscription == this) {
          task.run();
        }
      });
    }
  }

  /// Starts the query, or replaces its text.
  void setSql(String next) {
    if (subscription == null || !sql.equals(next)) {
      sql = next;
      subscribe();
    }
  }

  private void subscribe() {
    unsubscribe();
    var next = new Subscription();
    subscription = next;
    isLoading = true;
    loadBegan = node.now();
    Duration wait = problem == null ? RELOAD_WAIT_MAX : LOAD_WAIT_MAX;
    setTimer(wait, () -> fail("it has not returned all rows within " + wait.toSeconds() + " s"));
    next.follower = node.store().follow(sql, next);
  }

  void unsubscribe() {
    setTimer(Duration.ZERO, null);
    if (subscription != null && subscription.follower != null) {
      subscription.follower.close();
    }
    subscription = null;
  }

  private void setTimer(Duration delay, @Nullable Runnable task) {
    if (subscription != null) {
      if (subscription.timer != null) {
        subscription.timer.cancel();
      }
      subscription.timer = task == null ? null : worker.schedule(delay, task);
    }
  }

  private void discardResult() {
    result = null;
    isApplied = false;
    charge(appliedBytes);
  }

  private void beginResult(List<String> columns) {
    discardResult();
    try {
      result =
          new SqlResult(
              name, columns, catalog, bytes -> charge(isApplied ? bytes : appliedBytes + bytes));
    } catch (InvalidDefinitionException invalid) {
      throw new ResultListener.InvalidResultException(String.valueOf(invalid.getMessage()));
    }
  }

  private void charge(long bytes) {
    catalog.addBytes(bytes - chargedBytes);
    chargedBytes = bytes;
  }

  private void accept(List<ResultListener.Row> rows, boolean isComplete) {
    SqlResult current = result;
    if (current == null) {
      return;
    }
    rows.forEach(current::apply);
    if (!isComplete) {
      return;
    }
    boolean isFirst = !isApplied;
    isApplied = true;
    boolean hasOmitted = current.omittedCount() > (isFirst ? 0 : publishedOmissions);
    publishedOmissions = current.omittedCount();
    if (hasOmitted) { // Lookups must fail before they can miss an instance.
      missingServices.or(current.omitted());
      owner.onStateChanged();
    }
    Set<InstanceKey> keys = current.takeChanged();
    if (isFirst) {
      keys.addAll(storedKeys());
    }
    owner.apply(name, keys);
    appliedBytes = current.bytes();
    charge(appliedBytes);
    instanceCount = current.instanceCount();
    invalidRowCount = current.invalidRowCount();
    if (isFirst) {
      onLoaded(current);
    }
    if (hasOmitted) {
      onOverflow();
    }
  }

  private void onLoaded(SqlResult loaded) {
    setTimer(Duration.ZERO, null);
    if (isLoading) {
      loadDuration = node.now().since(loadBegan);
    }
    if (problem != null) {
      LOG.log(
          Level.INFO,
          "serving SQL services name={0} instances={1}",
          name,
          Integer.toString(instanceCount));
    }
    problem = null;
    isLoading = false;
    missingServices = (BitSet) loaded.omitted().clone();
    overflowSinceMillis = missingServices.isEmpty() ? null : overflowSinceMillis;
    owner.onStateChanged();
  }

  private void onOverflow() {
    if (overflowSinceMillis == null) {
      overflowSinceMillis = node.unixMillis();
      LOG.log(
          Level.ERROR,
          "lookups of some SQL services fail name={0} reason={1}",
          name,
          MemoryCatalog.INCOMPLETE);
    }
    setTimer(RELOAD_DELAY.plus(loadDuration.multipliedBy(20)), this::subscribe);
  }

  private void fail(String cause) {
    Problem before = problem;
    String reason = describe("failed: " + cause);
    setTimer(Duration.ZERO, null);
    if (before != null && before.reason().equals(reason) && !isLoading) {
      return;
    }
    LOG.log(Level.WARNING, "cannot load SQL services name={0} reason={1}", name, cause);
    problem = new Problem(before == null ? node.unixMillis() : before.sinceMillis(), reason);
    isLoading = false;
    instanceCount = 0;
    invalidRowCount = 0;
    forEachStored((_, each) -> missingServices.set(MissingRows.bit(each.service().name())));
    owner.onStateChanged();
  }

  private String describe(String state) {
    return "the query of the SQL services " + name + " " + state;
  }

  /// Ends the query, and removes its instances from the catalog.
  void remove() {
    unsubscribe();
    result = null;
    owner.apply(name, storedKeys());
    charge(0);
  }

  private Set<InstanceKey> storedKeys() {
    var keys = new LinkedHashSet<InstanceKey>();
    forEachStored((host, each) -> keys.add(new InstanceKey(host, each.service().id())));
    return keys;
  }

  private void forEachStored(BiConsumer<String, SqlInstance> action) {
    for (String host : catalog.storedNodeNames()) {
      for (SqlInstance each : catalog.storedSqlInstances(host)) {
        if (each.query().equals(name)) {
          action.accept(host, each);
        }
      }
    }
  }

  /// Returns the instance with this key in the current result, if there is one.
  @Nullable SqlInstance get(InstanceKey key) {
    return result != null && isApplied ? result.get(key) : null;
  }

  boolean isLoading() {
    return isLoading;
  }

  BitSet missingServices() {
    return missingServices;
  }
}
