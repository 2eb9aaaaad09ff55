package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.time.Moment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Passes check results to the registry's thread, which stores them after they have been announced.
/// At most one item per check waits, however long the disk takes. Thread-safe.
final class DeferredWrites {
  private static final System.Logger LOG = Environment.logger(DeferredWrites.class);

  /// Rows wait this long, so that writing them does not compete with the announcement for the CPU.
  private static final Duration ROW_DELAY = Duration.ofMillis(20);

  /// The least time between two transactions for check results, which bounds what a flapping check
  /// replicates.
  private static final Duration ROW_INTERVAL = Duration.ofMillis(200);

  /// A check that changes this often between two rounds of rows is flapping. Its row would be outdated
  /// at once, and so waits until the check has settled.
  private static final int FLAPPING_CHANGES = 4;

  /// The row of a flapping check is still written once in this many rounds.
  private static final int FLAPPING_ROUNDS_MAX = 25;

  private final TaskQueue worker;
  private final Supplier<Moment> clock;
  private final Consumer<String> markRowOutdated;
  private final Consumer<Map<String, CheckMonitor.Heartbeat>> storeHeartbeats;
  private final Runnable requestHeartbeatWrite;

  /// The checks whose rows are outdated, each with its number of changes since the last round.
  private final Map<String, Integer> changedChecks = new ConcurrentHashMap<>();

  private final Map<String, CheckMonitor.Heartbeat> heartbeats = new ConcurrentHashMap<>();
  private final AtomicBoolean areRowsScheduled = new AtomicBoolean();
  private volatile CompletableFuture<Void> nextHeartbeatWrite = new CompletableFuture<>();
  private volatile long rowsAllowedAtNanos;

  /// The number of consecutive rounds that have skipped a row. Confined to the registry's thread.
  private int flappingRounds;

  /// The consumers run on `worker`.
  DeferredWrites(
      TaskQueue worker,
      Supplier<Moment> clock,
      Consumer<String> markRowOutdated,
      Consumer<Map<String, CheckMonitor.Heartbeat>> storeHeartbeats) {
    this.worker = worker;
    this.clock = clock;
    rowsAllowedAtNanos = clock.get().nanos();
    this.markRowOutdated = markRowOutdated;
    this.storeHeartbeats = storeHeartbeats;
    requestHeartbeatWrite = worker.coalescing(this::writeHeartbeats);
  }

  /// Reports that the row of a check is outdated. Never blocks.
  void checkChanged(String id) {
    changedChecks.merge(id, 1, Integer::sum);
    if (areRowsScheduled.compareAndSet(false, true)) {
      long nanos = Math.max(ROW_DELAY.toNanos(), rowsAllowedAtNanos - clock.get().nanos());
      var _ = worker.schedule(Duration.ofNanos(nanos), this::markRows);
    }
  }

  private void markRows() {
    rowsAllowedAtNanos = clock.get().nanos() + ROW_INTERVAL.toNanos();
    areRowsScheduled.set(false);
    boolean hasSkipped = false;
    for (String id : List.copyOf(changedChecks.keySet())) {
      int changes = Objects.requireNonNull(changedChecks.remove(id));
      if (changes >= FLAPPING_CHANGES && flappingRounds < FLAPPING_ROUNDS_MAX) {
        hasSkipped = true;
        checkChanged(id);
      } else {
        markRowOutdated.accept(id);
      }
    }
    flappingRounds = hasSkipped ? flappingRounds + 1 : 0;
  }

  /// Stores a report for the next start. The result completes when that has succeeded or failed.
  CompletableFuture<Void> storeHeartbeat(String id, CheckMonitor.Heartbeat heartbeat) {
    heartbeats.put(id, heartbeat);
    CompletableFuture<Void> written = nextHeartbeatWrite;
    requestHeartbeatWrite.run();
    return written;
  }

  private void writeHeartbeats() {
    CompletableFuture<Void> written = nextHeartbeatWrite;
    nextHeartbeatWrite = new CompletableFuture<>();
    var batch = new HashMap<>(heartbeats);
    try {
      storeHeartbeats.accept(batch);
      batch.forEach(heartbeats::remove);
    } catch (SqliteException problem) { // the next report tries again
      LOG.log(
          Level.DEBUG, "cannot store the reports of TTL checks reason={0}", problem.getMessage());
    } finally {
      written.complete(null);
    }
  }

  /// Passes on everything that waits. Call this on the registry's thread.
  void flush() {
    changedChecks.keySet().forEach(markRowOutdated);
    writeHeartbeats();
  }
}
