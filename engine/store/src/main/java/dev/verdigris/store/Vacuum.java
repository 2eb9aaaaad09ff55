package dev.verdigris.store;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Gives the disk back what deleted rows have left free in a database's file, while a node runs on
/// it. Without that SQLite keeps those pages for what is written next. Serves once.
///
/// 1. All rows are copied into a file beside the database.
/// 2. That file's content takes the place of the database's, in one transaction: a crash leaves
///    the former or the new. Nobody writes from the beginning of the copy until then, and readers
///    go on.
/// 3. The write-ahead log is copied into the file and emptied, which cuts the file. Writers go on.
///
/// SQLite's own `VACUUM` would give the rows of a table without any key new row numbers, and has
/// its copy wherever the system has its temporary files. Its `incremental_vacuum` would let writers
/// go on, but looks through the list of free pages for each page: with a gigabyte of them that
/// takes 0.3 ms a page, and it grows with their number.
public final class Vacuum {
  /// What the disk is to have left in any case.
  private static final long RESERVE_BYTES = 64L << 20;

  /// What a copy may consist of.
  private static final List<String> ENDS = List.of("", "-journal");

  /// Pages of a database's file that hold nothing, for what is written next.
  public record FreePages(long count, long bytes) {
    static FreePages read(Connection connection) {
      long count = number(connection, "freelist_count");
      return new FreePages(count, count * number(connection, "page_size"));
    }

    /// How many bytes the other pages have.
    static long othersBytes(Connection connection) {
      return (number(connection, "page_count") - number(connection, "freelist_count"))
          * number(connection, "page_size");
    }
  }

  /// What is done at present.
  public enum Stage {
    /// Others are writing.
    WAITING,
    /// The first step of the three.
    COPYING,
    REPLACING,
    CUTTING
  }

  /// How far it has come.
  ///
  /// @param doneBytes of this stage
  /// @param allBytes of this stage; 0 if it has no measure
  public record Progress(Stage stage, long doneBytes, long allBytes) {}

  /// How it has ended.
  public sealed interface Outcome {
    /// @param isCut false if the file is still to get shorter, as somebody reads what was there
    ///     before: it does so by itself then
    record Done(long bytesBefore, long bytesNow, Duration writersWaited, boolean isCut)
        implements Outcome {
      private Done cut(boolean isDone) {
        return new Done(bytesBefore, bytesNow, writersWaited, isDone);
      }
    }

    /// Nothing was changed: the disk has no room for the copy and as large a log.
    record NoRoom(long neededBytes, long freeBytes) implements Outcome {}

    /// Nothing was changed: it would have taken longer than writers are to wait, or was
    /// stopped.
    record GivenUp(Progress at) implements Outcome {}
  }

  /// How long writers wait once more, at the end, for who reads what was there before.
  private static final Duration READERS_LEAVE = Duration.ofSeconds(1);

  /// How long the log may take to be copied; it goes on afterwards.
  private static final long CUT_NANOS_MAX = 120_000_000_000L;

  private static final long LOOK_NANOS = 50_000_000;

  private final Store store;
  private final Path file;
  private final Path copy;
  private final Checkpointer log;
  private final Duration writersWaitMax;
  private final Supplier<DiskSpace> room;
  private volatile Progress progress = new Progress(Stage.WAITING, 0, 0);
  private volatile boolean isStopped;

  Vacuum(
      Store store, Path file, Checkpointer log, Duration writersWaitMax, Supplier<DiskSpace> room) {
    this.store = store;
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
  static void forget(Path file) {
    ENDS.forEach(end -> new File(copyOf(file) + end).delete());
  }

  /// For any thread.
  public Progress progress() {
    Progress now = progress;
    return now.stage() == Stage.COPYING // SQLite does not say how far it has come
        ? new Progress(now.stage(), copy.toFile().length(), now.allBytes())
        : now;
  }

  /// Has it give up, unless the rows are in place already. From any thread.
  public void stop() {
    isStopped = true;
  }

  /// Does it, and returns when it is done. From any thread.
  ///
  /// @throws SqliteException if the disk fails or is full; then nothing was changed
  /// @throws StoreException if the store closes or has too much to do
  public Outcome run() {
    Outcome outcome =
        store.onWriter(
            replica -> {
              try {
                forget(file);
                return replace(replica.connection());
              } finally {
                forget(file);
              }
            });
    return outcome instanceof Outcome.Done done ? done.cut(cut()) : outcome;
  }

  /// The first two steps, on the writer's thread.
  private Outcome replace(Connection writer) {
    long pageBytes = number(writer, "page_size");
    long used = pageBytes * number(writer, "page_count") - FreePages.read(writer).bytes();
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
      SnapshotFile.copyForNow(file, copy, isOver);
      if (isOver.getAsBoolean()) {
        return new Outcome.GivenUp(progress());
      }
      long bytes = copy.toFile().length();
      try (Connection fresh = Connection.open(copy, OpenMode.READ_ONLY)) {
        writer.replaceBy(
            fresh,
            pagesLeft -> {
              progress = new Progress(Stage.REPLACING, bytes - pageBytes * pagesLeft, bytes);
              if (pagesLeft > 0 && isOver.getAsBoolean()) { // else it is committed
                throw new StoreException(StoreException.Reason.DEADLINE, "given up");
              }
            });
      }
      writer.exec("SELECT 1 FROM sqlite_schema"); // by which SQLite tells of the commit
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
    return store.checkpoint(READERS_LEAVE);
  }
}
