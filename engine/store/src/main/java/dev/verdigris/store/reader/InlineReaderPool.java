package dev.verdigris.store.reader;

import dev.verdigris.store.QueryWork;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Connections that read for threads which serve others as well and must not wait, such as event
/// loops. Each is opened when it is first needed.
///
/// After two queries in a row that take too long they rest for a while: pages may have to come from
/// the disk. One alone was mostly kept from the processor by other threads.
final class InlineReaderPool implements AutoCloseable {
  /// How many threads may read at a time.
  private static final int COUNT = 2;

  private static final int CACHE_KIB = 1024;

  /// How long a query may take.
  static final long NANOS_MAX = 1_000_000;

  private static final long REST_NANOS = 50_000_000;

  private static final class Place {
    private final ReentrantLock lock = new ReentrantLock();
    private Readers.@Nullable Reader reader;
    private long knownChanges = -1;
    private long startedNanos;
    private boolean isStopped;
    private boolean wasSlow;

    private boolean hasToStop() {
      isStopped |= System.nanoTime() - startedNanos >= NANOS_MAX;
      return isStopped;
    }
  }

  private final Path file;
  private final LongSupplier schemaChanges;
  private final List<Place> places = Stream.generate(Place::new).limit(COUNT).toList();
  private volatile long restsUntilNanos = System.nanoTime();
  private volatile boolean closed;

  /// @param schemaChanges a counter that increases after each committed schema change
  InlineReaderPool(Path file, LongSupplier schemaChanges) {
    this.file = file;
    this.schemaChanges = schemaChanges;
  }

  /// @return null if it took too long, or has to wait
  <T extends @Nullable Object, X extends Exception> @Nullable T read(QueryWork<T, X> work)
      throws X {
    if (System.nanoTime() - restsUntilNanos < 0) {
      return null;
    }
    for (Place place : places) {
      if (place.lock.tryLock()) {
        try {
          return closed ? null : read(place, work);
        } finally {
          place.lock.unlock();
        }
      }
    }
    return null;
  }

  private <T extends @Nullable Object, X extends Exception> @Nullable T read(
      Place place, QueryWork<T, X> work) throws X {
    Readers.Reader reader = place.reader;
    if (reader == null) {
      reader = Readers.Reader.open("brief-reader", file, CACHE_KIB);
      reader.connection().stopWhen(place::hasToStop);
      place.reader = reader;
    }
    place.startedNanos = System.nanoTime();
    place.isStopped = false;
    try {
      long changes = schemaChanges.getAsLong();
      if (changes != place.knownChanges) {
        reader.connection().refreshSchema();
        place.knownChanges = changes;
      }
      reader.guard().on();
      return work.run(new ReadSession(reader));
    } catch (Exception failure) {
      if (place.isStopped) {
        return null;
      }
      throw failure;
    } finally {
      reader.guard().off();
      long now = System.nanoTime();
      boolean isSlow = now - place.startedNanos >= NANOS_MAX;
      if (isSlow && place.wasSlow) {
        restsUntilNanos = now + REST_NANOS;
      }
      place.wasSlow = isSlow;
    }
  }

  /// Waits for those that read.
  @Override
  public void close() {
    closed = true;
    for (Place place : places) {
      place.lock.lock();
      try {
        if (place.reader != null) {
          place.reader.close();
          place.reader = null;
        }
      } finally {
        place.lock.unlock();
      }
    }
  }
}
