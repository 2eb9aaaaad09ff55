package dev.verdigris.store.reader;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.NativeMemory;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.StoreLog;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Admits client sessions while the process has memory for them. Each parses its own copy of the
/// schema, which can take megabytes. Thread-safe.
final class SessionAdmission {
  /// This many sessions are always admitted, so that an operator can connect.
  private static final int SESSIONS_MIN = 2;

  private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;

  /// Without this limit, a burst of sessions would all pass the check before any had allocated.
  private final Semaphore opening = new Semaphore(MemoryPlan.PROCESS.scaleConnections(4), true);

  private final AtomicInteger sessions = new AtomicInteger();
  private final BooleanSupplier hasMemory;
  private long loggedAtNanos = System.nanoTime() - LOG_INTERVAL_NANOS; // guarded by `this`

  SessionAdmission(BooleanSupplier hasMemory) {
    this.hasMemory = hasMemory;
  }

  /// Opens a session, which must call [#release] when it closes.
  ///
  /// @throws StoreException if the process has too little memory
  <T> T admit(Supplier<T> open) {
    opening.acquireUninterruptibly();
    try {
      if (sessions.incrementAndGet() > SESSIONS_MIN && !hasMemory.getAsBoolean()) {
        NativeMemory.trim(); // Closed sessions may have freed some.
        if (!hasMemory.getAsBoolean()) {
          throw reject();
        }
      }
      return open.get();
    } catch (Throwable e) {
      release();
      throw e;
    } finally {
      opening.release();
    }
  }

  private synchronized StoreException reject() {
    String reason =
        "the node has no memory for another connection: use fewer connections, or raise "
            + MemoryPlan.SETTING
            + " or the container's limit";
    long now = System.nanoTime();
    if (now - loggedAtNanos >= LOG_INTERVAL_NANOS) {
      loggedAtNanos = now;
      StoreLog.LOG.log(System.Logger.Level.WARNING, "rejected a connection: " + reason);
    }
    return new StoreException(StoreException.Reason.BUSY, reason);
  }

  void release() {
    sessions.decrementAndGet();
  }
}
