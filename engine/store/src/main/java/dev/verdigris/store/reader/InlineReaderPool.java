package dev.verdigris.store.reader;

import dev.verdigris.store.QueryWork;
import dev.verdigris.store.StatementInfo;
import dev.verdigris.store.StatementOrigin;
import dev.verdigris.store.StatementRegistry;
import dev.verdigris.store.TrackedStatement;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Read connections for threads that must not block, such as event loops. Each connection is opened
/// on first use.
///
/// After two consecutive slow queries on a connection, the pool is disabled briefly, because pages
/// are probably being read from disk. A single slow query has usually just been preempted by
/// another thread.
final class InlineReaderPool implements AutoCloseable {
  /// The number of threads that can read at the same time.
  private static final int SLOT_COUNT = 2;

  private static final int CACHE_KIB = 1024;

  /// The time limit of a query.
  static final long NANOS_MAX = 1_000_000;

  private static final long BACKOFF_NANOS = 50_000_000;

  /// How long the pool stays closed after memory was short, so that it does not reopen repeatedly.
  private static final long PRESSURE_BACKOFF_NANOS = 5_000_000_000L;

  private static final class Slot {
    private final ReentrantLock lock = new ReentrantLock();
    private ReaderPool.@Nullable Reader reader;
    private long knownGeneration = -1;
    private long startedNanos;
    private boolean isStopped;
    private boolean wasSlow;

    private boolean shouldStop() {
      isStopped |= System.nanoTime() - startedNanos >= NANOS_MAX;
      return isStopped;
    }

    /// The caller holds the lock, which this method releases.
    private void closeAndUnlock() {
      try {
        if (reader != null) {
          reader.close();
          reader = null;
        }
      } finally {
        lock.unlock();
      }
    }
  }

  private static final StatementOrigin ORIGIN = StatementOrigin.of(StatementOrigin.Source.HTTP);

  private final ReaderFactory factory;
  private final LongSupplier schemaGeneration;
  private final List<Slot> slots = Stream.generate(Slot::new).limit(SLOT_COUNT).toList();
  private volatile long disabledUntilNanos = System.nanoTime();
  private volatile boolean closed;

  /// @param schemaGeneration a counter that increases after each committed schema change
  InlineReaderPool(ReaderFactory factory, LongSupplier schemaGeneration) {
    this.factory = factory;
    this.schemaGeneration = schemaGeneration;
  }

  /// @return null if the query took too long or no connection is available
  <T extends @Nullable Object, X extends Exception> @Nullable T read(
      StatementRegistry statements, QueryWork<T, X> work) throws X {
    if (System.nanoTime() - disabledUntilNanos < 0) {
      return null;
    }
    for (Slot slot : slots) {
      if (slot.lock.tryLock()) {
        try {
          return closed ? null : read(slot, statements, work);
        } finally {
          slot.lock.unlock();
        }
      }
    }
    return null;
  }

  private <T extends @Nullable Object, X extends Exception> @Nullable T read(
      Slot slot, StatementRegistry statements, QueryWork<T, X> work) throws X {
    ReaderPool.Reader reader = slot.reader;
    if (reader == null) {
      reader = ReaderPool.Reader.open("inline-reader", factory, CACHE_KIB);
      reader.connection().stopWhen(slot::shouldStop);
      slot.reader = reader;
    }
    slot.startedNanos = System.nanoTime();
    slot.isStopped = false;
    // One row can exhaust the memory budget without SQLite checking the time.
    TrackedStatement tracked = statements.begin(ORIGIN, "");
    tracked.attach(reader.connection(), StatementInfo.State.READING);
    try {
      long generation = schemaGeneration.getAsLong();
      if (generation != slot.knownGeneration) {
        reader.connection().refreshSchema();
        slot.knownGeneration = generation;
      }
      reader.authorizer().enable();
      return work.run(new ReadSession(reader));
    } catch (Exception failure) {
      if (slot.isStopped || tracked.isStopped()) {
        return null;
      }
      throw failure;
    } finally {
      tracked.detach();
      tracked.close();
      reader.authorizer().disable();
      long now = System.nanoTime();
      boolean isSlow = now - slot.startedNanos >= NANOS_MAX;
      if (isSlow && slot.wasSlow && now - disabledUntilNanos >= 0) {
        disabledUntilNanos = now + BACKOFF_NANOS;
      }
      slot.wasSlow = isSlow;
    }
  }

  /// Frees the connections that are not in use. For a while, queries go to the reader threads.
  void closeIdleConnections() {
    disabledUntilNanos = System.nanoTime() + PRESSURE_BACKOFF_NANOS;
    for (Slot slot : slots) {
      if (slot.lock.tryLock()) {
        slot.closeAndUnlock();
      }
    }
  }

  /// Waits for running queries and closes the connections.
  @Override
  public void close() {
    closed = true;
    for (Slot slot : slots) {
      slot.lock.lock();
      slot.closeAndUnlock();
    }
  }
}
