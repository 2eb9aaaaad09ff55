package dev.verdigris.store;

import dev.verdigris.crr.keys.KeyGenerator;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.schema.ClusterStatement;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.wire.WireFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The database as a client's transaction sees it: any SQL, except what would end the transaction,
/// leave the file or touch what is ours. What is refused fails to compile with
/// [dev.verdigris.sqlite.SqliteException#isDenied].
///
/// Good until the work that got it returns. Statements must be closed by then.
public final class LocalSession {
  /// What a client may write into one value or row, so that every row fits into a message.
  public static final int ROW_BYTES_MAX = WireFormat.VALUE_BYTES_MAX;

  private static final String[] ROW_CHANGES = {"INSERT ", "UPDATE ", "DELETE ", "REPLACE "};

  private final Connection connection;

  private final ClientSqlAuthorizer guard;

  private final Privileged privileged;

  LocalSession(Connection connection, ClientSqlAuthorizer guard, Privileged privileged) {
    this.connection = connection;
    this.guard = guard;
    this.privileged = privileged;
  }

  /// Refuses statements that change the schema from now on.
  ///
  /// @param reason for people; becomes the [#refusal]
  public void keepSchema(String reason) {
    guard.keepSchema(reason);
  }

  /// Compiles the first statement of `sql` and leaves the rest as its [Statement#tail]; null if
  /// there is none.
  ///
  /// @throws TransactionLost if a statement before has ended the transaction
  public @Nullable Statement prepareFirst(String sql) {
    beginStatement();
    Statement statement = connection.prepareFirst(sql);
    if (statement != null) {
      statement = withKeys(statement);
    }
    if (guard.takeNeedOfClocks()) {
      privileged.writeClocksAtOnce();
    }
    return statement;
  }

  /// Compiles exactly one statement and keeps it, once closed, for the next time. One that
  /// changes the tables of the cluster is done when this returns, and what is returned does
  /// nothing.
  public Statement prepare(String sql) {
    beginStatement();
    if (!changesRows(sql) && isDoneForClient(sql)) {
      return privileged.nothing();
    }
    Statement statement = withKeys(connection.cached(sql));
    if (guard.takeNeedOfClocks()) {
      statement.keepNoLonger(); // else nobody would be asked the next time
      privileged.writeClocksAtOnce();
    }
    if (guard.takeIsOfSchema()) {
      statement.keepNoLonger(); // others may not be allowed to run it
    }
    return statement;
  }

  /// Whether a statement does that and nothing else. One that begins otherwise is not known to.
  public static boolean changesRows(String sql) {
    for (String word : ROW_CHANGES) {
      if (sql.regionMatches(true, 0, word, 0, word.length())) {
        return true;
      }
    }
    return false;
  }

  /// Does what a statement says, if SQLite alone cannot.
  private boolean isDoneForClient(String sql) {
    return privileged.leavesReferences(sql)
        || ClusterStatement.mayBe(sql)
            && (privileged.takeSteps(sql, this::execute) || privileged.changeTables(sql));
  }

  /// One that was kept is complete already, and the guard was not asked about it.
  private Statement withKeys(Statement statement) {
    String table = guard.takeInsertInto();
    return table == null ? statement : privileged.keys().complete(statement, table);
  }

  /// Runs one statement to its end.
  ///
  /// @return the rows it changed
  public long execute(String sql) {
    try (Statement statement = prepare(sql)) {
      statement.run();
      return connection.changes();
    }
  }

  /// Rows changed by the last `INSERT`, `UPDATE` or `DELETE`, without those of its triggers.
  public long changes() {
    return connection.changes();
  }

  /// The key of the row that the last statement inserted last, if this node has
  /// [picked][KeyGenerator] it; null if it was given, or no such row was inserted.
  public @Nullable Long pickedKey() {
    return privileged.keys().justPicked();
  }

  /// As [#pickedKey], with the table it was picked for.
  public @Nullable PickedKey pickedKeyOfTable() {
    Long key = pickedKey();
    ReplicatedTable table = key == null ? null : privileged.keys().lastTable();
    return key == null || table == null
        ? null
        : new PickedKey(table.name(), table.keys().getFirst(), key);
  }

  /// What the client must know of the last statement though it did what it said, as that a table
  /// is on this node only; null if nothing.
  public @Nullable String takeNotice() {
    return guard.takeNotice();
  }

  /// Why the last statement that was refused was, for people; null if none was.
  public @Nullable String refusal() {
    return guard.refusal();
  }

  /// Begins a part of the transaction that can be undone by itself. The latest of a name counts.
  void savepoint(String name) {
    beginStatement();
    privileged.savepoint(name);
  }

  /// Undoes what was done since; the savepoint stays.
  void rollbackTo(String savepoint) {
    beginStatement();
    privileged.rollbackTo(savepoint);
  }

  /// Forgets a savepoint, and those after it.
  void release(String savepoint) {
    beginStatement();
    privileged.release(savepoint);
  }

  /// Lets rows in whose parents are not there, or not yet, for the rest of the transaction. They
  /// are listed as those of others are.
  void leaveReferences() {
    privileged.leaveReferences();
  }

  /// See [KeyGenerator#note].
  void noteKeys(List<Long> former) {
    privileged.keys().note(former);
  }

  List<Long> takeNotedKeys() {
    return privileged.keys().takeNoted();
  }

  /// Has statements interrupted once the deadline passes.
  void stopAt(Deadline deadline) {
    connection.stopWhen(deadline.canPass() ? deadline::hasPassed : null);
  }

  private void beginStatement() {
    if (!connection.inTransaction()) {
      throw new TransactionLost();
    }
    privileged.fireFirst();
    privileged.keys().beginStatement();
    guard.takeNotice(); // of a statement whose client did not ask
    guard.takeIsOfSchema();
    guard.takeInsertInto(); // of a statement that SQLite has compiled again by itself
  }
}
