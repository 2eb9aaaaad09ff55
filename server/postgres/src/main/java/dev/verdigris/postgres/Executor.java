package dev.verdigris.postgres;

import dev.verdigris.access.Role;
import dev.verdigris.postgres.Portal.Started;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.sql.postgres.PostgresCommand.Run;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Has SQLite run statements: what reads on the session's own connection, until its transaction has
/// written; everything else at the writer.
final class Executor {
  /// Statements that only read, by their tags.
  private static final Set<String> READS = Set.of("SELECT", "EXPLAIN", "PRAGMA", "VALUES");

  /// Statements that change rows; all others change the schema.
  private static final Set<String> WRITES = Set.of("INSERT", "UPDATE", "DELETE", "REPLACE");

  private final SessionState session;
  private final ClientReader reader;
  private final KnownTables tables;
  private final Transaction transaction;
  private final SessionCatalogs catalogs;
  private final SessionListener listener;
  private final Variables variables;
  private int reading;
  private boolean holdsState;

  Executor(
      SessionState session,
      ClientReader reader,
      KnownTables tables,
      Transaction transaction,
      Variables variables,
      SessionCatalogs catalogs,
      SessionListener listener) {
    this.session = session;
    this.reader = reader;
    this.tables = tables;
    this.transaction = transaction;
    this.catalogs = catalogs;
    this.listener = listener;
    this.variables = variables;
  }

  /// Begins to run a statement. One that writes has run when this returns.
  ///
  /// @param isAlone whether nothing else belongs to its transaction
  Started start(Run run, Portal portal, boolean isAlone) {
    return start(run, portal, isAlone, columns -> new RowWriter(columns, portal.formats()));
  }

  /// As the other.
  ///
  /// @param form of the rows
  Started start(Run run, Portal portal, boolean isAlone, RowForm.Maker form) {
    boolean reads = READS.contains(run.tag());
    boolean seesOneState = variables.seesOneState() && (transaction.isOpen() || !isAlone);
    if (!reads || !run.usesCatalogs() && (transaction.hasWritten() || seesOneState && mayWrite())) {
      return write(run, portal, reads, isAlone, form);
    }
    if (seesOneState) {
      holdState();
    }
    return read(run, portal, form);
  }

  /// Whether the writer has to see to it that a transaction gets the same state of the database
  /// from its first query to its commit. One that only reads holds a snapshot.
  private boolean mayWrite() {
    return !isReadOnly() && session.may(Role.WRITE);
  }

  private boolean isReadOnly() {
    return session.isReadOnly() || variables.isReadOnly();
  }

  private void holdState() {
    if (!holdsState) {
      beginRead();
      holdsState = true;
      reader.connection().exec("BEGIN");
    }
  }

  /// Whether the transaction sees a state of the database that others may have left behind.
  boolean holdsState() {
    return holdsState;
  }

  void endTransaction() {
    catalogs.locks().endTransaction();
    if (holdsState) {
      holdsState = false;
      reader.connection().exec("COMMIT");
      endRead();
    }
  }

  /// `lastval()` and `currval` know nothing any more.
  void forgetKeys() {
    catalogs.remember(InsertedKeys.NONE);
  }

  void endSession() {
    catalogs.locks().end();
  }

  /// Whether a statement writes.
  static boolean writes(Run run) {
    return !READS.contains(run.tag());
  }

  /// Whether a statement changes tables, views, indexes or triggers.
  static boolean changesSchema(Run run) {
    return writes(run) && !WRITES.contains(run.tag());
  }

  private Started read(Run run, Portal portal, RowForm.Maker form) {
    long began = System.nanoTime();
    beginRead();
    StreamingRows.End end =
        isWell -> {
          endRead();
          listener.queried(System.nanoTime() - began, isWell);
        };
    boolean isWell = false;
    boolean isOpen = false;
    Statement statement = null;
    try {
      statement = prepare(run);
      Parameters.bind(statement, portal.parameters());
      List<Column> columns = portal.described();
      boolean looks = columns == null && Columns.needValues(statement, run.outputs(), tables);
      boolean isAtRow = looks && statement.step();
      if (columns == null) {
        columns = Columns.of(statement, run.outputs(), tables, isAtRow);
      }
      RowForm written = form.of(columns);
      isWell = true;
      isOpen = !looks || isAtRow;
      Rows rows =
          isOpen ? new StreamingRows(statement, written, isAtRow, end) : BufferedRows.none();
      return new Started(columns, portal.formats(), rows, "SELECT", true);
    } catch (SqliteException failure) {
      throw SqlStates.of(failure, reader.refusal(), run);
    } finally {
      if (!isOpen) {
        if (statement != null) {
          statement.close();
        }
        end.told(isWell);
      }
    }
  }

  private Statement prepare(Run run) {
    return catalogs.compile(run.usesCatalogs(), () -> reader.prepare(run.sql()));
  }

  private void beginRead() {
    if (reading++ == 0) {
      reader.activity().begin();
    }
  }

  private void endRead() {
    if (--reading == 0) {
      reader.activity().end();
    }
  }

  private Started write(
      Run run, Portal portal, boolean reads, boolean isAlone, RowForm.Maker form) {
    if (!reads) {
      requireRight(run.tag());
    }
    var step =
        new WriterStep(run, portal.parameters(), form, portal.described(), tables, catalogs.keys());
    WriterStep.Answer answer = reads ? query(step, isAlone) : transaction.write(step, isAlone);
    if (answer.key() != null) {
      catalogs.remember(catalogs.keys().with(answer.key()));
    }
    if (changesSchema(run)) {
      transaction.noteSchemaChange();
    }
    if (answer.notice() != null) {
      session.notice(answer.notice());
    }
    return new Started(
        answer.columns(),
        portal.formats(),
        new BufferedRows(answer.rows()),
        tag(run.tag(), answer.changes(), reads),
        reads);
  }

  private WriterStep.Answer query(WriterStep step, boolean isAlone) {
    long began = System.nanoTime();
    boolean isWell = false;
    try {
      WriterStep.Answer answer = transaction.write(step, isAlone);
      isWell = true;
      return answer;
    } finally {
      listener.queried(System.nanoTime() - began, isWell);
    }
  }

  /// @throws PgError if the session may not do what this tag says
  void requireRight(String tag) {
    if (isReadOnly()) {
      throw new PgError(
          SqlStates.READ_ONLY,
          "cannot execute "
              + tag
              + " in a read-only"
              + " transaction: attempt to write a readonly database");
    }
    Role needed = WRITES.contains(tag) ? Role.WRITE : Role.ADMIN;
    if (!session.may(needed)) {
      throw new PgError(
          SqlStates.NO_PERMISSION,
          "permission denied: "
              + tag
              + " needs the role "
              + needed.name().toLowerCase(Locale.ROOT));
    }
  }

  private static String tag(String words, long changes, boolean reads) {
    if (reads) {
      return "SELECT";
    }
    return switch (words) {
      case "INSERT", "REPLACE" -> "INSERT 0 " + changes;
      case "UPDATE", "DELETE" -> words + " " + changes;
      default -> words;
    };
  }

  /// The values of the only row that a query gives.
  List<Value> row(Run query) {
    try (Statement statement = prepare(query)) {
      statement.step();
      var values = new ArrayList<Value>();
      for (int i = 0; i < statement.columnCount(); i++) {
        values.add(Parameters.read(statement, i));
      }
      return values;
    } catch (SqliteException failure) {
      throw SqlStates.of(failure, reader.refusal(), query);
    }
  }
}
