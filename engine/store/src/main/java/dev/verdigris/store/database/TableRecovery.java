package dev.verdigris.store.database;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalWork;
import dev.verdigris.store.connection.DatabaseFiles;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Brings rows back from a backup into a running store, as an ordinary transaction that replicates.
///
/// It first compares the selected rows with the current ones, without blocking the writer, and lists
/// those that differ in a scratch file. One transaction then writes them all, so a failure changes
/// nothing. Rows that the backup lacks are never deleted.
///
/// An instance runs once, on a platform thread. [#rowsCompared] and [#stop] are thread-safe.
public final class TableRecovery {
  private final Target target;
  private final Request request;
  private final AtomicLong rowsCompared = new AtomicLong();
  private volatile boolean stopped;

  /// What to recover.
  ///
  /// @param table the table's current name
  /// @param where an SQL condition on the backup's rows, or null for all rows
  /// @param isDryRun whether to roll the transaction back
  /// @param onlyMissing whether the rows that exist keep their values
  /// @param dropped the identity of a dropped table whose remaining rows to read, or null to read the same table
  public record Request(
      String table,
      @Nullable String where,
      boolean isDryRun,
      boolean onlyMissing,
      @Nullable String dropped) {
    public Request(String table, @Nullable String where, boolean isDryRun, boolean onlyMissing) {
      this(table, where, isDryRun, onlyMissing, null);
    }

    public Request(String table, @Nullable String where, boolean isDryRun) {
      this(table, where, isDryRun, false);
    }
  }

  /// What was recovered, or would have been.
  ///
  /// @param selected the number of the backup's rows that match the condition
  /// @param inserted the number of those that were missing
  /// @param updated the number of those that had other values
  /// @param ignoredColumns the backup's columns that the table no longer has
  /// @param newColumns the table's columns that the backup lacks
  /// @param unwrittenColumns those for which it has no value in some of the selected rows
  public record Report(
      String table,
      long selected,
      long inserted,
      long updated,
      List<String> ignoredColumns,
      List<String> newColumns,
      List<String> unwrittenColumns) {
    public Report {
      ignoredColumns = List.copyOf(ignoredColumns);
      newColumns = List.copyOf(newColumns);
      unwrittenColumns = List.copyOf(unwrittenColumns);
    }
  }

  /// The database that gets the rows. The simulator has one without a [Store].
  public interface Target {
    /// Opens a connection for reading, which the caller closes.
    Connection openReader();

    <X extends Exception> void transact(LocalWork<Boolean, X> work) throws X;
  }

  private record StoreTarget(Store store) implements Target {
    @Override
    public Connection openReader() {
      return store.openReader();
    }

    @Override
    public <X extends Exception> void transact(LocalWork<Boolean, X> work) throws X {
      store.transactUngrouped(Deadline.NONE, work);
    }
  }

  public TableRecovery(Store store, Request request) {
    this(new StoreTarget(store), request);
  }

  public TableRecovery(Target target, Request request) {
    this.target = target;
    this.request = request;
  }

  public long rowsCompared() {
    return rowsCompared.get();
  }

  /// Makes [#run] fail soon, unless it has committed.
  public void stop() {
    stopped = true;
  }

  public boolean isStopped() {
    return stopped;
  }

  /// Recovers the rows.
  ///
  /// @param backup a Verdigris database, which is not modified
  /// @param scratch a file that does not exist; the caller deletes it afterwards
  /// @throws IllegalArgumentException if the request is invalid or a row violates a constraint
  public Report run(Path backup, Path scratch) {
    return DatabaseFiles.peek(
        backup,
        source -> {
          try (Connection live = target.openReader();
              Connection pending = Connection.open(scratch, OpenMode.READ_WRITE_CREATE);
              var sourceSql = new EngineSql(source);
              var liveSql = new EngineSql(live);
              var differences = new RecoveryDifferences(pending)) {
            source.stopWhen(this::isStopped);
            source.exec("BEGIN");
            return run(
                RecoveredTable.match(sourceSql, liveSql, request.table(), request.dropped()),
                differences);
          }
        });
  }

  private Report run(RecoveredTable table, RecoveryDifferences differences) {
    table.forEachKey(
        request.where(),
        key -> {
          requireRunning();
          BitSet columns = table.differingColumns(key);
          if (columns != null) {
            differences.add(key, request.onlyMissing() ? new BitSet() : columns);
          }
          rowsCompared.incrementAndGet();
        });
    var writer = new RecoveryWriter(table, differences, this::requireRunning);
    try {
      target.transact(session -> {
        writer.write(session);
        if (request.isDryRun()) {
          throw new DryRunEnd();
        }
        return true;
      });
    } catch (DryRunEnd _) {
      // The transaction has been rolled back.
    }
    return new Report(
        table.current().name(),
        rowsCompared(),
        writer.inserted(),
        writer.updated(),
        table.ignoredColumns(),
        table.newColumns(),
        table.unwrittenColumns());
  }

  private void requireRunning() {
    if (stopped) {
      throw new IllegalStateException("the recovery was cancelled");
    }
  }

  private static final class DryRunEnd extends Exception {
    private static final long serialVersionUID = 1;
  }
}
