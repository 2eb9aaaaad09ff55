package dev.verdigris.store.maintenance;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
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
  /// What the disk is to have left in any case.
  private static final long RESERVE_BYTES = 64L << 20;

  /// What a copy may consist of.
  private static final List<String> ENDS = List.of("", "-journal");

  /// How long writers wait once more, at the end, for who reads what was there before.
  private static final Duration READERS_LEAVE = Duration.ofSeconds(1);

  /// How long the log may take to be copied; it goes on afterwards.
  private static final long CUT_NANOS_MAX = 120_000_000_000L;

  private static final long LOOK_NANOS = 50_000_000;

  private final Writer writer;
  private final Path file;
  private final Path copy;
  private final Checkpointer log;
  private final Duration writersWaitMax;
  private final Supplier<DiskSpace> room;
  private volatile Progress progress = new Progress(Stage.WAITING, 0, 0);
  private volatile boolean isStopped;

  public OnlineVacuum(
      Writer writer,
      Path file,
      Checkpointer log,
      Duration writersWaitMax,
      Supplier<DiskSpace> room) {
    this.writer = writer;
    this.file = file;
    this.copy = copyOf(file);
    this.log = log;
    this.writersWaitMax = writersWaitMax;
    this.room = room;
  }

  private static Path copyOf(Path file) {
    return file.resolveSibling(file.getFileName() + "-vacuum");
  }

  /// Removes the copy, also one that a process has left which was killed.
  public static void forget(Path file) {
    ENDS.forEach(end -> new File(copyOf(file) + end).delete());
  }

  @Override
  public Progress progress() {
    Progress now = progress;
    return now.stage() == Stage.COPYING // SQLite does not say how far it has come
        ? new Progress(now.stage(), copy.toFile().length(), now.allBytes())
        : now;
  }

  @Override
  public void stop() {
    isStopped = true;
  }

  @Override
  public Outcome run() {
    Outcome outcome =
        writer.call(
            replica -> {
              try {
                forget(file);
                return replace(replica.connection());
              } finally {
                forget(file);
              }
            });
    return outcome instanceof Outcome.Done done
        ? new Outcome.Done(done.bytesBefore(), done.bytesNow(), done.writersWaited(), cut())
        : outcome;
  }

  /// The first two steps, on the writer's thread.
  private Outcome replace(Connection connection) {
    long pageBytes = number(connection, "page_size");
    long used = pageBytes * number(connection, "page_count") - freePages(connection).bytes();
    long needed = 2 * used + RESERVE_BYTES;
    DiskSpace now = room.get();
    if (now.allBytes() > 0 && now.freeBytes() < needed) {
      return new Outcome.NoRoom(needed, now.freeBytes());
    }
    long before = file.toFile().length();
    long began = System.nanoTime();
    BooleanSupplier isOver =
        () -> isStopped || System.nanoTime() - began >= writersWaitMax.toNanos();
    try {
      progress = new Progress(Stage.COPYING, 0, used);
      DatabaseFiles.copyWithoutSync(file, copy, isOver);
      if (isOver.getAsBoolean()) {
        return new Outcome.GivenUp(progress());
      }
      long bytes = copy.toFile().length();
      try (Connection fresh = Connection.open(copy, OpenMode.READ_ONLY)) {
        connection.replaceBy(
            fresh,
            pagesLeft -> {
              progress = new Progress(Stage.REPLACING, bytes - pageBytes * pagesLeft, bytes);
              if (pagesLeft > 0 && isOver.getAsBoolean()) { // else it is committed
                throw new StoreException(StoreException.Reason.DEADLINE, "given up");
              }
            });
      }
      connection.exec("SELECT 1 FROM sqlite_schema"); // by which SQLite tells of the commit
      return new Outcome.Done(before, bytes, Duration.ofNanos(System.nanoTime() - began), false);
    } catch (SqliteException failure) {
      if (!failure.isInterrupted()) {
        throw failure;
      }
    } catch (StoreException _) {
      // Given up, as above.
    }
    return new Outcome.GivenUp(progress());
  }

  public static FreePages freePages(Connection connection) {
    long count = number(connection, "freelist_count");
    return new FreePages(count, count * number(connection, "page_size"));
  }

  /// Returns the total size of the pages that are not free.
  public static long usedBytes(Connection connection) {
    return (number(connection, "page_count") - number(connection, "freelist_count"))
        * number(connection, "page_size");
  }

  private static long number(Connection connection, String pragma) {
    try (Statement answer = connection.prepare("PRAGMA " + pragma)) {
      answer.step();
      return answer.columnLong(0);
    }
  }

  /// Has the log copied beside everything else, as after all that is written, and then emptied.
  ///
  /// @return whether that is done
  private boolean cut() {
    progress = new Progress(Stage.CUTTING, 0, 0);
    long began = System.nanoTime();
    while (!log.isNearlyCopied()) {
      if (isStopped
          || System.nanoTime() - began >= CUT_NANOS_MAX
          || Thread.currentThread().isInterrupted()) {
        return false;
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
    return log.truncate(READERS_LEAVE);
  }
}
