package dev.verdigris.discovery.historyservice;

import dev.verdigris.access.AuditEvent;
import dev.verdigris.component.Component;
import dev.verdigris.discovery.history.HistoryEntry.Gap;
import dev.verdigris.discovery.history.HistoryFile;
import dev.verdigris.discovery.history.HistoryPage;
import dev.verdigris.discovery.history.HistoryQuery;
import dev.verdigris.discovery.history.HistoryQueue;
import dev.verdigris.discovery.history.InstanceChange;
import dev.verdigris.discovery.history.InstanceChange.Subject;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.files.FileProblem;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Moves changes from the queue to the file. What it cannot write becomes a gap, and it replaces a damaged
/// file. Confined to one platform thread.
final class HistoryWriter implements AutoCloseable {
  /// How often to call [#flush].
  static final Duration FLUSH_INTERVAL = Duration.ofSeconds(2);

  /// A longer time between two calls means that the process did not run. The history needs the
  /// start and end of the gap, which the pause detectors do not record.
  private static final Duration PAUSE_MIN = FLUSH_INTERVAL.plusSeconds(5);

  /// How often an idle node records that it runs. A crash is dated up to this much too early.
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(30);

  private static final Duration EXPIRY_INTERVAL = Duration.ofHours(1);

  /// At this limit, further requests are only logged.
  private static final int REQUESTS_QUEUED_MAX = 4_096;

  private static final System.Logger LOG = Component.logger(HistoryWriter.class);

  /// The changes that could not be written. Any thread may read it.
  final LongAdder dropped = new LongAdder();

  private final Path path;
  private final HistoryConfig config;
  private final HistoryQueue queue;
  private final BlockingQueue<AuditEvent> requests = new LinkedBlockingQueue<>(REQUESTS_QUEUED_MAX);
  private final LongSupplier unixMillis;
  private @Nullable HistoryFile file;
  private @Nullable Gap unwritten;
  private boolean hasResumed;
  private long idleSinceMillis;
  private long writtenMillis;
  private long expiredMillis;

  HistoryWriter(Path path, HistoryConfig config, HistoryQueue queue, LongSupplier unixMillis) {
    this.path = path;
    this.config = config;
    this.queue = queue;
    this.unixMillis = unixMillis;
    idleSinceMillis = unixMillis.getAsLong();
  }

  /// Queues a request. Any thread may call this.
  void add(AuditEvent request) {
    if (!requests.offer(request)) {
      dropped.increment();
    }
  }

  void flush() {
    write(false);
  }

  /// Includes all changes that were queued before the call.
  HistoryPage read(HistoryQuery query, Predicate<Subject> isVisible) throws IOException {
    flush();
    try {
      HistoryPage page = open().read(query, isVisible);
      var entries = new ArrayList<>(page.entries());
      if (unwritten != null
          && query.cursor() == 0
          && unwritten.sinceMillis() <= query.untilMillis()) {
        entries.addFirst(unwritten);
      }
      return new HistoryPage(entries, page.beginsMillis(), page.next());
    } catch (RuntimeException failure) {
      discardIfDamaged(failure);
      throw new IOException(FailureReason.of(failure), failure);
    } finally {
      idleSinceMillis = unixMillis.getAsLong();
    }
  }

  /// Call this after [#read], which stores the queued requests.
  List<AuditEvent> readRequests(HistoryQuery query, Predicate<AuditEvent> isVisible)
      throws IOException {
    return new RequestTable(open().connection()).read(query, isVisible);
  }

  @Override
  public void close() {
    write(true);
    closeFile();
  }

  private void write(boolean isStopping) {
    queue.startedMillis().ifPresent(started -> writeBatch(started, isStopping));
    idleSinceMillis = unixMillis.getAsLong();
  }

  private void writeBatch(long startedMillis, boolean isStopping) {
    long now = unixMillis.getAsLong();
    HistoryQueue.Batch batch = queue.take();
    var requested = new ArrayList<AuditEvent>();
    requests.drainTo(requested);
    boolean wasPaused = now - idleSinceMillis >= PAUSE_MIN.toMillis();
    if (batch.changes().isEmpty()
        && requested.isEmpty()
        && unwritten == null
        && !wasPaused
        && !isStopping
        && !isDue(HEARTBEAT_INTERVAL, writtenMillis, now)) {
      return;
    }
    try {
      HistoryFile target = open();
      var table = new RequestTable(target.connection());
      target.transact(() -> {
        if (!hasResumed) {
          target.resume(startedMillis);
        }
        Optional.ofNullable(unwritten).ifPresent(target::add);
        addChanges(
            target,
            batch,
            wasPaused
                ? new Gap(
                    idleSinceMillis, now, "this node was paused, or its clock was set forward")
                : null);
        table.add(requested, config.bytesMax());
        target.extend(now, isStopping);
        target.trim(config.bytesMax());
        if (isDue(EXPIRY_INTERVAL, expiredMillis, now)) {
          expiredMillis = now;
          table.expire(now - config.retention().toMillis());
          target.expire(now - config.retention().toMillis());
        }
      });
      hasResumed = true;
      unwritten = null;
      writtenMillis = now;
    } catch (IOException | RuntimeException failure) {
      String reason =
          failure instanceof IOException cause
              ? FileProblem.describeWithPath(cause)
              : FailureReason.of(failure);
      if (unwritten == null) {
        LOG.log(
            Level.WARNING, "cannot write the service history file={0} reason={1}", path, reason);
      }
      dropped.add(batch.changes().size());
      dropped.add(requested.size());
      unwritten =
          new Gap(
              Math.max(startedMillis, writtenMillis),
              now,
              "this node could not write its history: " + reason);
      discardIfDamaged(failure);
    }
  }

  private static void addChanges(
      HistoryFile target, HistoryQueue.Batch batch, @Nullable Gap pause) {
    Gap waiting = pause;
    for (InstanceChange each : batch.changes()) {
      // The pause began before the flush that it has delayed.
      if (waiting != null && each.atMillis() > waiting.sinceMillis() + FLUSH_INTERVAL.toMillis()) {
        target.add(waiting);
        waiting = null;
      }
      target.add(each);
    }
    Optional.ofNullable(waiting).ifPresent(target::add);
    Optional.ofNullable(batch.gap()).ifPresent(target::add);
  }

  private static boolean isDue(Duration interval, long lastMillis, long nowMillis) {
    return Math.abs(nowMillis - lastMillis) >= interval.toMillis();
  }

  private HistoryFile open() throws IOException {
    if (file == null) {
      if (!Files.exists(path)
          && path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Files.createFile(
            path,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
      Connection connection = Connection.open(path, OpenMode.READ_WRITE_CREATE);
      try {
        connection.exec("PRAGMA locking_mode = EXCLUSIVE");
        if (Files.size(path) == 0) { // This writes, and a full disk must not prevent reading.
          connection.exec("PRAGMA auto_vacuum = INCREMENTAL");
        }
        connection.exec(
            """
            PRAGMA journal_mode = WAL;
            PRAGMA synchronous = NORMAL;
            PRAGMA journal_size_limit = 4194304;
            PRAGMA cache_size = -512;
            """);
        file = new HistoryFile(connection);
      } catch (IOException | RuntimeException failure) {
        connection.close();
        throw failure;
      }
    }
    return file;
  }

  private void discardIfDamaged(Exception failure) {
    if (failure instanceof SqliteException cause && cause.isCorruption()) {
      closeFile();
      try {
        Files.deleteIfExists(Path.of(path + "-wal"));
        Files.deleteIfExists(path);
        LOG.log(Level.WARNING, "deleted the damaged service history file={0}", path);
        long now = unixMillis.getAsLong();
        writtenMillis = queue.startedMillis().orElse(now);
        unwritten = new Gap(writtenMillis, now, "the history file was damaged, and was replaced");
        hasResumed = false;
      } catch (IOException undeletable) {
        LOG.log(Level.DEBUG, "cannot delete the service history", undeletable);
      }
    }
  }

  private void closeFile() {
    if (file != null) {
      file.close();
      file = null;
    }
  }
}
