package dev.verdigris.store;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.sqlite.NativeMemory;
import dev.verdigris.store.StatementRegistry.StopCause;
import dev.verdigris.store.TrackedStatement.Attachment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Polls the running statements, and stops those that exceed a limit. Confined to its thread.
final class StatementWatchdog {
  /// SQLite can fill about 20 MiB in this time.
  private static final long POLL_NANOS_MAX = 10_000_000;

  /// A measurement can take a millisecond.
  private static final long POLL_NANOS_MIN = 2_000_000;

  /// Limits the growth between two polls to about an eighth of the budget.
  private static final long POLL_NANOS_PER_BUDGET_MIB = 62_500;

  /// Memory is measured only while a statement has run for this long, which few do.
  private static final long MEASURE_AFTER_NANOS = 2_000_000;

  /// Smaller statements keep running when the process is short of memory.
  private static final long LARGE_BYTES = 4 << 20;

  private static final long PRESSURE_CHECK_NANOS = 100_000_000;
  private static final long PRESSURE_LOG_NANOS = 60_000_000_000L;

  private record Counter(Path thread, long pageFaults) {}

  private final StatementRegistry registry;
  private final LongSupplier headroomBytes;
  private final Runnable onPressure;
  private final MemoryAccount account = MemoryPlan.PROCESS.open(MemoryUse.STATEMENTS);
  private final Set<TrackedStatement> reportedSlow = new HashSet<>();
  private Map<TrackedStatement, Counter> counters = Map.of();
  private MemoryAttribution<TrackedStatement> attribution = new MemoryAttribution<>();
  private long allocatedBytes;
  private long processFaults;
  private long pressureCheckedAtNanos = System.nanoTime() - PRESSURE_CHECK_NANOS;
  private long pressureLoggedAtNanos = System.nanoTime() - PRESSURE_LOG_NANOS;

  /// @param headroomBytes see [MemoryPlan#headroomBytes]
  StatementWatchdog(StatementRegistry registry, LongSupplier headroomBytes, Runnable onPressure) {
    this.onPressure = onPressure;
    this.headroomBytes = headroomBytes;
    this.registry = registry;
  }

  /// Runs until the thread is interrupted.
  void run() {
    while (!Thread.currentThread().isInterrupted()) {
      long lastId = registry.lastId();
      LockSupport.parkNanos(pollNanos(registry.limits().memoryBytes()));
      poll();
      relievePressure();
      if (lastId == registry.lastId() && account.bytes() == 0) {
        registry.parkWhileIdle();
      }
    }
    account.close();
  }

  /// A small budget is polled more often, so that a statement overshoots it by less.
  private static long pollNanos(long budgetBytes) {
    return Math.clamp(
        (budgetBytes >> 20) * POLL_NANOS_PER_BUDGET_MIB, POLL_NANOS_MIN, POLL_NANOS_MAX);
  }

  private void poll() {
    StatementLimits limits = registry.limits();
    var measured = new HashMap<TrackedStatement, Path>();
    for (TrackedStatement statement : registry.current()) {
      Attachment attachment = statement.attachment();
      long nanos = attachment == null ? 0 : System.nanoTime() - attachment.sinceNanos();
      if (attachment != null && (nanos >= MEASURE_AFTER_NANOS || counters.containsKey(statement))) {
        measured.put(statement, attachment.thread());
      } else {
        statement.setMemoryBytes(0);
      }
      if (attachment != null && statement.isListed()) {
        checkTime(statement, attachment.state(), nanos, limits);
      }
    }
    reportedSlow.retainAll(measured.keySet());
    measure(measured);
    checkMemory(new ArrayList<>(measured.keySet()), limits.memoryBytes());
  }

  private void checkTime(
      TrackedStatement statement, StatementInfo.State state, long nanos, StatementLimits limits) {
    boolean writes = state == StatementInfo.State.WRITING;
    Duration limit = writes ? limits.writeTimeout() : limits.readTimeout();
    if (isReached(limit, nanos)) {
      registry.stop(
          statement,
          StopCause.TIME_LIMIT,
          "the statement exceeded the time limit of "
              + limit.toSeconds()
              + " s: make it shorter, or raise "
              + (writes ? "limits.write_timeout_secs" : "limits.read_timeout_secs"));
    } else if (isReached(limits.slowThreshold(), nanos) && reportedSlow.add(statement)) {
      StatementRegistry.log("slow statement is " + state.label(), statement, nanos);
    }
  }

  private static boolean isReached(Duration limit, long nanos) {
    return !limit.isZero() && nanos >= limit.toNanos();
  }

  /// Updates the memory estimate of each statement.
  private void measure(Map<TrackedStatement, Path> threads) {
    if (threads.isEmpty()) {
      counters = Map.of();
      return;
    }
    var next = new HashMap<TrackedStatement, Counter>();
    var faults = new HashMap<TrackedStatement, Long>();
    threads.forEach((statement, thread) -> {
      var now = new Counter(thread, NativeMemory.pageFaults(thread));
      Counter before = counters.getOrDefault(statement, now);
      next.put(statement, now);
      faults.put(
          statement,
          before.thread().equals(thread) ? Math.max(0, now.pageFaults() - before.pageFaults()) : 0);
    });
    long totalFaults = NativeMemory.processPageFaults();
    long allocated = NativeMemory.allocatedBytes();
    if (counters.isEmpty()) {
      attribution = new MemoryAttribution<>();
    } else {
      if (totalFaults <= 0) { // The kernel does not count faults, so all statements share equally.
        faults.replaceAll((_, _) -> 1L);
      }
      attribution.update(
          allocated - allocatedBytes,
          faults,
          totalFaults - processFaults,
          TrackedStatement::isStopped);
      threads.keySet().forEach(statement -> statement.setMemoryBytes(attribution.bytes(statement)));
    }
    counters = next;
    allocatedBytes = allocated;
    processFaults = totalFaults;
  }

  /// Stops the largest statements until the others fit into the budget and the process's limit.
  private void checkMemory(List<TrackedStatement> statements, long budget) {
    long before = account.bytes();
    account.set(statements.stream().mapToLong(TrackedStatement::memoryBytes).sum());
    if (before - account.bytes() >= LARGE_BYTES && headroomBytes.getAsLong() < budget) {
      NativeMemory.trim(); // A statement on another thread could not reuse what was freed.
    }
    if (statements.isEmpty()) {
      return;
    }
    // The nodes of a process share the plan's budget, unless a larger one is configured.
    long shared = Math.max(budget, MemoryPlan.PROCESS.limitBytes(MemoryUse.STATEMENTS));
    long excess =
        Math.max(
            registry.usedBytes() - budget,
            MemoryPlan.PROCESS.usedBytes(MemoryUse.STATEMENTS) - shared);
    statements.sort((one, other) -> Long.compare(other.memoryBytes(), one.memoryBytes()));
    for (TrackedStatement statement : statements) {
      if (excess > 0 && statement.memoryBytes() > 0) {
        excess -= statement.memoryBytes();
        registry.stop(
            statement,
            StopCause.MEMORY_LIMIT,
            "the statement used "
                + (statement.memoryBytes() >> 20)
                + " MiB and exceeded the node's memory budget of "
                + (budget >> 20)
                + " MiB: process less data at once, or raise limits.memory_mib, whose default"
                + " follows "
                + MemoryPlan.SETTING);
      }
    }
    if (statements.getFirst().memoryBytes() >= LARGE_BYTES && headroomBytes.getAsLong() < 0) {
      statements.stream()
          .filter(each -> each.memoryBytes() >= LARGE_BYTES)
          .forEach(this::stopForHeadroom);
    }
  }

  private void stopForHeadroom(TrackedStatement statement) {
    registry.stop(
        statement,
        StopCause.MEMORY_LIMIT,
        "the statement used "
            + (statement.memoryBytes() >> 20)
            + " MiB, and the node has almost reached its memory limit: process less data at"
            + " once, or raise "
            + MemoryPlan.SETTING
            + " or the container's limit");
  }

  /// Frees unused memory if the process is near its limit. Many short statements can cause that.
  private void relievePressure() {
    long now = System.nanoTime();
    if (now - pressureCheckedAtNanos >= PRESSURE_CHECK_NANOS) {
      pressureCheckedAtNanos = now;
      if (headroomBytes.getAsLong() < 0) {
        onPressure.run();
        NativeMemory.trim();
        logPressure(now);
      }
    }
  }

  private void logPressure(long now) {
    if (now - pressureLoggedAtNanos >= PRESSURE_LOG_NANOS && headroomBytes.getAsLong() < 0) {
      pressureLoggedAtNanos = now;
      StoreLog.LOG.log(
          System.Logger.Level.WARNING,
          "the node has almost reached its memory limit: raise "
              + MemoryPlan.SETTING
              + " or the container's limit");
    }
  }
}
