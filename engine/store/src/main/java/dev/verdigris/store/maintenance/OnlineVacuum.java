package dev.verdigris.store.maintenance;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.Vacuum;
import dev.verdigris.store.connection.DatabaseFiles;
import dev.verdigris.store.writer.Writer;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Implements the three steps of a [Vacuum].
public final class OnlineVacuum implements Vacuum {
  /// The free space that must remain on the disk.
  private static final long RESERVE_BYTES = 64L << 20;

  /// The file name suffixes of the copy and its journal.
  private static final List<String> COPY_SUFFIXES = List.of("", "-journal");

  /// How long the final truncation blocks writes while waiting for readers of the old contents.
  private static final Duration READER_TIMEOUT = Duration.ofSeconds(1);

  /// How long to wait for the write-ahead log to be checkpointed. The checkpoint continues
  /// afterwards.
  private static final long TRUNCATE_NANOS_MAX = 120_000_000_000L;

  private static final long POLL_NANOS = 50_000_000;

  private final Writer writer;
  private final Path file;
  private final Path copy;
  private final Checkpointer checkpointer;
  private final Duration maxWritePause;
  private final Supplier<DiskSpace> diskSpace;
  private volatile Progress progress = new Progress(Stage.WAITING, 0, 0);
  private volatile boolean isStopped;

  public OnlineVacuum(
      Writer writer,
      Path file,
      Checkpointer checkpointer,
      Duration maxWritePause,
      Supplier<DiskSpace> diskSpace) {
    this.writer = writer;
    this.file = file;
    this.copy = copyOf(file);
    this.checkpointer = checkpointer;
    this.maxWritePause = maxWritePause;
    this.diskSpace = diskSpace;
  }

  private static Path copyOf(Path file) {
    return file.resolveSibling(file.getFileName() + "-vacuum");
  }

  /// Deletes the temporary copy, including one left by a process that was killed.
  public static void deleteCopy(Path file) {
    COPY_SUFFIXES.forEach(suffix -> new File(copyOf(file) + suffix).delete());
  }

  @Override
  public Progress progress() {
    Progress current = progress;
    return current.stage() == Stage.COPYING // SQLite reports no progress for this step.
        ? new Progress(current.stage(), copy.toFile().length(), current.totalBytes())
        : current;
  }

  @Override
  public void stop() {
    isStopped = true;
  }

  @Override
  public Outcome run() {
    Outcome outcome =
        writer.call(replica -> {
          try {
            deleteCopy(file);
            return replace(replica.connection());
          } finally {
            deleteCopy(file);
          }
        });
    return outcome instanceof Outcome.Done done
        ? new Outcome.Done(done.bytesBefore(), done.bytesAfter(), done.writersWaited(), truncate())
        : outcome;
  }

  /// Runs steps 1 and 2, on the writer thread.
  private Outcome replace(Connection connection) {
    long pageBytes = pragmaValue(connection, "page_size");
    long used = pageBytes * pragmaValue(connection, "page_count") - freePages(connection).bytes();
    long needed = 2 * used + RESERVE_BYTES;
    DiskSpace space = diskSpace.get();
    if (space.totalBytes() > 0 && space.freeBytes() < needed) {
      return new Outcome.InsufficientSpace(needed, space.freeBytes());
    }
    long bytesBefore = file.toFile().length();
    long startNanos = System.nanoTime();
    BooleanSupplier shouldAbandon =
        () -> isStopped || System.nanoTime() - startNanos >= maxWritePause.toNanos();
    try {
      progress = new Progress(Stage.COPYING, 0, used);
      DatabaseFiles.copyWithoutSync(file, copy, shouldAbandon);
      if (shouldAbandon.getAsBoolean()) {
        return new Outcome.Abandoned(progress());
      }
      long bytes = copy.toFile().length();
      try (Connection compacted = Connection.open(copy, OpenMode.READ_ONLY)) {
        connection.restoreFrom(
            compacted,
            pagesLeft -> {
              progress = new Progress(Stage.REPLACING, bytes - pageBytes * pagesLeft, bytes);
              // With no pages left, it has already committed.
              if (pagesLeft > 0 && shouldAbandon.getAsBoolean()) {
                throw new StoreException(
                    StoreException.Reason.DEADLINE, "the vacuum was abandoned");
              }
            });
      }
      // A statement makes SQLite report the commit.
      connection.exec("SELECT 1 FROM sqlite_schema");
      return new Outcome.Done(
          bytesBefore, bytes, Duration.ofNanos(System.nanoTime() - startNanos), false);
    } catch (SqliteException failure) {
      if (!failure.isInterrupted()) {
        throw failure;
      }
    } catch (StoreException _) {
      // Abandoned by the progress callback above.
    }
    return new Outcome.Abandoned(progress());
  }

  public static FreePages freePages(Connection connection) {
    long count = pragmaValue(connection, "freelist_count");
    return new FreePages(count, count * pragmaValue(connection, "page_size"));
  }

  /// Returns the total size of the pages that are not free.
  public static long usedBytes(Connection connection) {
    return (pragmaValue(connection, "page_count") - pragmaValue(connection, "freelist_count"))
        * pragmaValue(connection, "page_size");
  }

  private static long pragmaValue(Connection connection, String pragma) {
    return connection.query("PRAGMA " + pragma).number();
  }

  /// Waits for the background checkpoint to copy most of the write-ahead log, then truncates the
  /// log.
  ///
  /// @return whether the log was truncated
  private boolean truncate() {
    progress = new Progress(Stage.CUTTING, 0, 0);
    long startNanos = System.nanoTime();
    while (!checkpointer.isNearlyCopied()) {
      if (isStopped
          || System.nanoTime() - startNanos >= TRUNCATE_NANOS_MAX
          || Thread.currentThread().isInterrupted()) {
        return false;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return checkpointer.truncate(READER_TIMEOUT);
  }
}
