package dev.verdigris.store;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The client statements that a store is running or has queued, and the limits on their time and
/// memory. Thread-safe.
///
/// Tracking a statement costs one insertion into a map. A watchdog thread does everything else, and
/// sleeps while there are no statements.
public final class StatementRegistry implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(StatementRegistry.class.getName());

  /// Why the node stopped a statement.
  public enum StopCause {
    CANCELED,
    TIME_LIMIT,
    MEMORY_LIMIT
  }

  private final Map<Long, TrackedStatement> statements = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private final MemoryAccount heap = MemoryPlan.PROCESS.open(MemoryUse.SESSIONS);
  private final AtomicLong slow = new AtomicLong();
  private final Map<StopCause, Long> stopped = new ConcurrentHashMap<>();
  private final Thread watchdog;
  private volatile StatementLimits limits = StatementLimits.DEFAULT;
  private volatile boolean isWatchdogParked;

  /// Starts the watchdog thread.
  public StatementRegistry() {
    this(() -> {});
  }

  /// @param onPressure frees memory. Another thread calls it while the process is near its limit.
  public StatementRegistry(Runnable onPressure) {
    this(MemoryPlan.PROCESS::headroomBytes, onPressure);
  }

  StatementRegistry(LongSupplier headroomBytes, Runnable onPressure) {
    watchdog =
        Thread.ofPlatform()
            .name("statement-watchdog")
            .daemon()
            .unstarted(() -> new StatementWatchdog(this, headroomBytes, onPressure).run());
    watchdog.start();
  }

  public StatementLimits limits() {
    return limits;
  }

  /// Replaces the limits, also for the statements that are running.
  public void setLimits(StatementLimits next) {
    limits = next;
  }

  /// Starts to track a statement. The caller must close the result.
  ///
  /// @param sql empty for a statement that is limited, but neither listed nor logged
  public TrackedStatement begin(StatementOrigin origin, String sql) {
    var statement = new TrackedStatement(this, lastId.incrementAndGet(), origin, sql);
    statements.put(statement.id(), statement);
    if (isWatchdogParked) {
      LockSupport.unpark(watchdog);
    }
    return statement;
  }

  /// Returns the current statements, oldest first.
  public List<StatementInfo> list() {
    return statements.values().stream()
        .filter(TrackedStatement::isListed)
        .map(TrackedStatement::info)
        .sorted(Comparator.comparingLong(StatementInfo::id))
        .toList();
  }

  /// Returns the statement that occupies the writer, or null if there is none.
  public @Nullable StatementInfo writing() {
    return list().stream()
        .filter(statement -> statement.state() == StatementInfo.State.WRITING)
        .findFirst()
        .orElse(null);
  }

  /// Stops a statement. Its client receives an error, unless the statement is about to finish.
  ///
  /// @return false if no current statement has this ID
  public boolean cancel(long id) {
    TrackedStatement statement = statements.get(id);
    if (statement != null) {
      stop(statement, StopCause.CANCELED, "the statement was canceled by an administrator");
    }
    return statement != null;
  }

  /// Changes the heap memory that one template holds, which counts against the budget.
  ///
  /// @return false, with nothing changed, if the growth would exceed [#heapBytesMax]
  public boolean tryResizeHeap(long fromBytes, long toBytes) {
    long growth = toBytes - fromBytes;
    heap.add(growth);
    if (growth <= 0 || unreservedHeapBytes() >= 0) {
      return true;
    }
    heap.add(-growth);
    return false;
  }

  void addHeap(long bytes) {
    heap.add(bytes);
  }

  long unreservedHeapBytes() {
    return Math.min(heapBytesMax() - heap.bytes(), heap.availableBytes());
  }

  /// Returns the part of the budget that templates and [reservations][HeapReservation] share.
  public long heapBytesMax() {
    return Math.min(MemoryPlan.PROCESS.limitBytes(MemoryUse.SESSIONS), limits.memoryBytes() / 2);
  }

  /// Returns the estimated use of the budget.
  public long usedBytes() {
    return heap.bytes()
        + statements.values().stream().mapToLong(TrackedStatement::memoryBytes).sum();
  }

  /// Returns the number of finished statements that were logged as slow.
  public long slowCount() {
    return slow.get();
  }

  public long stoppedCount(StopCause cause) {
    return stopped.getOrDefault(cause, 0L);
  }

  @Override
  public void close() {
    heap.close();
    watchdog.interrupt();
    try {
      watchdog.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // The watchdog ends without being awaited.
    }
  }

  void end(TrackedStatement statement) {
    if (statements.remove(statement.id()) == null) {
      return;
    }
    long threshold = limits.slowThreshold().toNanos();
    long ranNanos = statement.ranNanos();
    if (threshold > 0 && ranNanos >= threshold && statement.isListed()) {
      slow.incrementAndGet();
      log("slow statement finished", statement, ranNanos);
    }
  }

  void stop(TrackedStatement statement, StopCause cause, String reason) {
    if (statement.stop(reason, cause == StopCause.MEMORY_LIMIT) && statement.isListed()) {
      stopped.merge(cause, 1L, Long::sum);
      log(
          "statement stopped reason=\"" + reason + "\"",
          statement,
          statement.info().running().toNanos());
    }
  }

  static void log(String event, TrackedStatement statement, long nanos) {
    StatementInfo info = statement.info();
    LOG.log(
        Level.WARNING,
        "{0} id={1} source={2} user={3} client={4} millis={5} sql={6}",
        event,
        Long.toString(info.id()),
        info.origin().source().label(),
        info.origin().user(),
        info.origin().client(),
        Long.toString(nanos / 1_000_000),
        info.sql());
  }

  Collection<TrackedStatement> current() {
    return statements.values();
  }

  long lastId() {
    return lastId.get();
  }

  /// Parks the watchdog thread unless a statement exists.
  void parkWhileIdle() {
    isWatchdogParked = true;
    if (statements.isEmpty()) {
      LockSupport.park(this);
    }
    isWatchdogParked = false;
  }
}
