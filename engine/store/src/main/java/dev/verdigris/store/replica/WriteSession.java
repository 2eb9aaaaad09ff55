package dev.verdigris.store.replica;

import dev.verdigris.crr.keys.KeyGenerator;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.schema.ClusterStatement;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.PickedKey;
import dev.verdigris.store.TransactionLost;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The [LocalSession] of one client transaction. Every statement passes through the authorizer.
public final class WriteSession implements LocalSession {
  private final Connection connection;
  private final ClientSqlAuthorizer guard;
  private final Privileged privileged;

  WriteSession(Connection connection, ClientSqlAuthorizer guard, Privileged privileged) {
    this.connection = connection;
    this.guard = guard;
    this.privileged = privileged;
  }

  @Override
  public void keepSchema(String reason) {
    guard.keepSchema(reason);
  }

  @Override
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

  @Override
  public Statement prepare(String sql) {
    beginStatement();
    if (!LocalSession.changesRows(sql) && isDoneForClient(sql)) {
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

  @Override
  public long execute(String sql) {
    try (Statement statement = prepare(sql)) {
      statement.run();
      return connection.changes();
    }
  }

  @Override
  public long changes() {
    return connection.changes();
  }

  @Override
  public @Nullable Long pickedKey() {
    return privileged.keys().justPicked();
  }

  @Override
  public @Nullable PickedKey pickedKeyOfTable() {
    Long key = pickedKey();
    ReplicatedTable table = key == null ? null : privileged.keys().lastTable();
    return key == null || table == null
        ? null
        : new PickedKey(table.name(), table.keys().getFirst(), key);
  }

  @Override
  public @Nullable String takeNotice() {
    return guard.takeNotice();
  }

  @Override
  public @Nullable String refusal() {
    return guard.refusal();
  }

  @Override
  public void savepoint(String name) {
    beginStatement();
    privileged.savepoint(name);
  }

  @Override
  public void rollbackTo(String savepoint) {
    beginStatement();
    privileged.rollbackTo(savepoint);
  }

  @Override
  public void release(String savepoint) {
    beginStatement();
    privileged.release(savepoint);
  }

  @Override
  public void leaveReferences() {
    privileged.leaveReferences();
  }

  /// See [KeyGenerator#note].
  public void noteKeys(List<Long> former) {
    privileged.keys().note(former);
  }

  public List<Long> takeNotedKeys() {
    return privileged.keys().takeNoted();
  }

  /// Has statements interrupted once the deadline passes.
  public void stopAt(Deadline deadline) {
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
