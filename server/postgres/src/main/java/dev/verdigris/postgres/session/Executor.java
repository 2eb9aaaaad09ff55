package dev.verdigris.postgres.session;

import dev.verdigris.access.Role;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.functions.TimeZones;
import dev.verdigris.postgres.functions.TransactionTime;
import dev.verdigris.postgres.rows.BufferedRows;
import dev.verdigris.postgres.rows.Column;
import dev.verdigris.postgres.rows.Parameters;
import dev.verdigris.postgres.rows.RowEncoder;
import dev.verdigris.postgres.rows.RowWriter;
import dev.verdigris.postgres.rows.Rows;
import dev.verdigris.postgres.rows.StreamingRows;
import dev.verdigris.postgres.session.Portal.Execution;
import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.sql.command.Locking;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.transaction.Columns;
import dev.verdigris.postgres.transaction.InsertedKeys;
import dev.verdigris.postgres.transaction.LockingWrites;
import dev.verdigris.postgres.transaction.SessionListener;
import dev.verdigris.postgres.transaction.SessionSchema;
import dev.verdigris.postgres.transaction.Transaction;
import dev.verdigris.postgres.transaction.TruncateStep;
import dev.verdigris.postgres.transaction.WriterStep;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientReader;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs statements in SQLite. Queries run on the session's own read connection until the
/// transaction has written. All other statements run on the writer thread.
final class Executor {

  /// The command tags of statements that can drop sequences.
  private static final Set<String> DROPS_SEQUENCES =
      Set.of("DROP TABLE", "DROP SEQUENCE", "DROP SCHEMA");

  private final SessionState session;
  private final ClientReader reader;
  private final SessionSchema tables;
  private final Transaction transaction;
  private final LockingWrites locks;
  private final SessionCatalogs catalogs;
  private final SessionListener listener;
  private final Variables variables;
  private int activeReads;
  private boolean holdsSnapshot;
  private @Nullable Instant transactionStart;

  Executor(
      SessionState session,
      ClientReader reader,
      SessionSchema tables,
      Transaction transaction,
      LockingWrites locks,
      Variables variables,
      SessionCatalogs catalogs,
      SessionListener listener) {
    this.session = session;
    this.reader = reader;
    this.tables = tables;
    this.transaction = transaction;
    this.locks = locks;
    this.catalogs = catalogs;
    this.listener = listener;
    this.variables = variables;
  }

  /// Starts a statement. A write statement is complete when this method returns.
  ///
  /// @param isOnlyStatement whether it is the only statement of its transaction
  Execution start(Run run, Portal portal, boolean isOnlyStatement) {
    ZoneId zone = timeZone();
    return start(
        run,
        portal,
        isOnlyStatement,
        columns -> new RowWriter(columns, portal.formats(), zone, variables.hasIsoIntervals()));
  }

  /// Starts a statement whose rows need a custom encoding.
  ///
  /// @param encoderFactory creates the encoder for the result rows
  Execution start(
      Run run, Portal portal, boolean isOnlyStatement, RowEncoder.Factory encoderFactory) {
    TransactionTime.set(transactionStart());
    boolean reads = !run.writes();
    boolean needsSnapshot = variables.needsSnapshot() && (transaction.isOpen() || !isOnlyStatement);
    if (run.locking() instanceof Locking.Acquires) {
      requirePermission("UPDATE");
      return write(run, portal, reads, isOnlyStatement, encoderFactory);
    }
    if (!reads
        || !run.usesCatalogs() && (transaction.hasWritten() || needsSnapshot && mayWrite())) {
      return write(run, portal, reads, isOnlyStatement, encoderFactory);
    }
    if (transaction.hasWritten() && variables.dialect() == Dialect.POSTGRES) {
      CommittedReads.requireNoUserTables(run.sql(), tables);
    }
    if (needsSnapshot) {
      holdSnapshot();
    }
    return read(run, portal, encoderFactory);
  }

  /// Returns whether the transaction may write. If so, repeatable reads must run on the writer,
  /// which keeps the database state consistent from the first query to the commit. A read-only
  /// transaction holds a snapshot instead.
  private boolean mayWrite() {
    return !isReadOnly() && session.hasRole(Role.WRITE);
  }

  private boolean isReadOnly() {
    return session.isReadOnly() || variables.isReadOnly();
  }

  private void holdSnapshot() {
    if (!holdsSnapshot) {
      beginRead();
      holdsSnapshot = true;
      reader.connection().exec("BEGIN");
    }
  }

  /// Returns whether the transaction holds a read snapshot, which later commits may have made
  /// outdated.
  boolean holdsSnapshot() {
    return holdsSnapshot;
  }

  ZoneId timeZone() {
    return TimeZones.ofSetting(variables.timeZone());
  }

  /// Returns the time of the transaction's `BEGIN` or first statement, which the first call records.
  Instant transactionStart() {
    if (transactionStart == null) {
      transactionStart = Instant.now();
    }
    return transactionStart;
  }

  void endTransaction() {
    transactionStart = null;
    catalogs.locks().endTransaction();
    locks.endTransaction();
    if (holdsSnapshot) {
      holdsSnapshot = false;
      reader.connection().exec("COMMIT");
      endRead();
    }
  }

  LockingWrites locks() {
    return locks;
  }

  void truncate(List<String> tables, boolean isOnlyStatement) {
    requirePermission("TRUNCATE TABLE");
    transaction.write(new TruncateStep(tables), isOnlyStatement);
  }

  /// Computes a constant expression, and returns its value as a SQL literal.
  String evaluate(String expression) {
    return querySingleRow(Run.of("SELECT", "SELECT quote(" + expression + ")"))
        .getFirst()
        .toString();
  }

  /// Clears the values returned by `lastval()` and `currval`.
  void clearInsertedKeys() {
    catalogs.setKeys(InsertedKeys.NONE);
  }

  /// Makes `lastval()`, and `currval` of a table's sequences, undefined.
  void clearInsertedKeys(String table) {
    catalogs.setKeys(catalogs.keys().withoutTable(table));
  }

  void releaseAdvisoryLocks() {
    catalogs.locks().unlockAll();
  }

  void endSession() {
    catalogs.locks().releaseAll();
  }

  private Execution read(Run run, Portal portal, RowEncoder.Factory encoderFactory) {
    long startNanos = System.nanoTime();
    beginRead();
    StreamingRows.FinishListener onFinished =
        succeeded -> {
          endRead();
          listener.onQueryFinished(System.nanoTime() - startNanos, succeeded);
        };
    boolean succeeded = false;
    boolean isOpen = false;
    Statement statement = null;
    try {
      statement = prepare(run);
      Parameters.bind(statement, portal.parameters());
      List<Column> columns = portal.described();
      boolean needsFirstRow =
          columns == null && Columns.needValues(statement, run.outputs(), tables);
      boolean isAtRow = needsFirstRow && statement.step();
      if (columns == null) {
        columns = Columns.of(statement, run.outputs(), tables, isAtRow);
      }
      RowEncoder encoder = encoderFactory.of(columns);
      succeeded = true;
      isOpen = !needsFirstRow || isAtRow;
      Rows rows =
          isOpen ? new StreamingRows(statement, encoder, isAtRow, onFinished) : BufferedRows.none();
      return new Execution(columns, portal.formats(), rows, "SELECT", true);
    } catch (SqliteException failure) {
      throw SqlStates.of(failure, reader.denialReason(), run);
    } finally {
      if (!isOpen) {
        if (statement != null) {
          statement.close();
        }
        onFinished.onFinished(succeeded);
      }
    }
  }

  private Statement prepare(Run run) {
    return catalogs.compile(run.usesCatalogs(), () -> reader.prepare(run.sql()));
  }

  private void beginRead() {
    if (activeReads++ == 0) {
      reader.activity().begin();
    }
  }

  private void endRead() {
    if (--activeReads == 0) {
      reader.activity().end();
    }
  }

  private Execution write(
      Run run,
      Portal portal,
      boolean reads,
      boolean isOnlyStatement,
      RowEncoder.Factory encoderFactory) {
    if (!reads) {
      requirePermission(run.tag());
    }
    var keysAfterFailure = new AtomicReference<>(catalogs.keys());
    var step =
        new WriterStep(
            run,
            portal.parameters(),
            encoderFactory,
            portal.described(),
            tables,
            catalogs.keys(),
            keysAfterFailure::set,
            transactionStart(),
            session::availableBytes);
    WriterStep.Result result;
    try {
      result = reads ? query(step, isOnlyStatement) : locks.write(step, isOnlyStatement);
    } catch (RuntimeException failure) {
      catalogs.setKeys(Objects.requireNonNull(keysAfterFailure.get()));
      throw failure;
    }
    catalogs.setKeys(DROPS_SEQUENCES.contains(run.tag()) ? InsertedKeys.NONE : result.keys());
    if (run.changesSchema()) {
      transaction.recordSchemaChange();
    }
    if (result.notice() != null) {
      session.sendWarning(result.notice());
    }
    return new Execution(
        result.columns(),
        portal.formats(),
        new BufferedRows(result.rows()),
        tag(run.tag(), result.changes(), reads),
        reads);
  }

  private WriterStep.Result query(WriterStep step, boolean isOnlyStatement) {
    long startNanos = System.nanoTime();
    boolean succeeded = false;
    try {
      WriterStep.Result result = locks.write(step, isOnlyStatement);
      succeeded = true;
      return result;
    } finally {
      listener.onQueryFinished(System.nanoTime() - startNanos, succeeded);
    }
  }

  /// @throws PgException if the session is not allowed to run statements with this command tag
  void requirePermission(String tag) {
    if (isReadOnly()) {
      throw new PgException(
          SqlStates.READ_ONLY,
          "cannot execute "
              + tag
              + " in a read-only"
              + " transaction: attempt to write a readonly database");
    }
    Role needed = Run.changesRows(tag) ? Role.WRITE : Role.ADMIN;
    if (!session.hasRole(needed)) {
      throw new PgException(
          SqlStates.NO_PERMISSION,
          "permission denied: "
              + tag
              + " requires the role "
              + needed.name().toLowerCase(Locale.ROOT));
    }
  }

  private static String tag(String command, long changes, boolean reads) {
    if (reads) {
      return "SELECT";
    }
    return switch (command) {
      case "INSERT", "REPLACE" -> "INSERT 0 " + changes;
      case "UPDATE", "DELETE" -> command + " " + changes;
      default -> command;
    };
  }

  /// Returns the values of a query's single row.
  List<Value> querySingleRow(Run query) {
    try (Statement statement = prepare(query)) {
      statement.step();
      var values = new ArrayList<Value>();
      for (int i = 0; i < statement.columnCount(); i++) {
        values.add(Parameters.read(statement, i));
      }
      return values;
    } catch (SqliteException failure) {
      throw SqlStates.of(failure, reader.denialReason(), query);
    }
  }
}
