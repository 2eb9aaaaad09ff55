package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.PendingAction;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.SiteVersion;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.TransactionRolledBackException;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import dev.verdigris.store.connection.Connections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the `ON DELETE` actions of orphans, and the `ON CONFLICT` actions of rows that have lost a
/// unique value, in ordinary local transactions.
public final class ConstraintActions {
  /// The savepoint around the action on one row.
  private static final String ROW_SAVEPOINT = "settled";

  private final TransactionManager transactions;
  private final LocalWrites localWrites;
  private final Engine engine;
  private final ClientSqlAuthorizer authorizer;
  private final Connection connection;

  ConstraintActions(
      TransactionManager transactions,
      LocalWrites localWrites,
      Engine engine,
      ClientSqlAuthorizer authorizer) {
    this.transactions = transactions;
    this.authorizer = authorizer;
    this.localWrites = localWrites;
    this.engine = engine;
    this.connection = engine.sql().connection();
  }

  /// Runs the actions for which a merge has brought evidence of concurrent writes.
  ///
  /// @param localHead the last local version before the merge
  /// @return null if nothing was written
  @Nullable Commit runAfterMerge(List<SiteVersion> merged, DbVersion localHead) {
    return run(engine.actions().afterMerge(merged, localHead));
  }

  /// See [PendingActionScan#PendingActionScan].
  public PendingActionScan scanPending(@Nullable String table) {
    return new PendingActionScan(engine, this, table);
  }

  /// Runs the actions as an ordinary local transaction. A row whose action violates a constraint,
  /// for example because other rows reference it, remains listed.
  @Nullable Commit run(List<PendingAction> actions) {
    if (actions.isEmpty()) {
      return null;
    }
    try {
      return runInTransaction(actions, false);
    } catch (
        TransactionRolledBackException _) { // A user-defined trigger rolled back the transaction.
      return null;
    } catch (SqliteException e) {
      if (e.isFatal()) {
        throw e;
      }
      return null;
    }
  }

  /// @param checkEachRow whether to check foreign keys after each row, within a savepoint. SQLite
  ///     undoes a statement that violates an immediate constraint, but a deferred violation has to
  ///     be traced to its row.
  private @Nullable Commit runInTransaction(List<PendingAction> actions, boolean checkEachRow) {
    try {
      return localWrites
          .transact(session -> {
            if (!actions.stream().allMatch(PendingAction::isOnLocalWrite)) {
              // The rows' writer must also list them as discarded.
              engine.replacedWrites().claimNothing();
            }
            actions.forEach(row -> runAction(session, row, checkEachRow));
            connection.checkDeferredForeignKeys();
            return true;
          })
          .commit();
    } catch (SqliteException e) {
      if (checkEachRow || !e.isConstraint()) {
        throw e;
      }
      return runInTransaction(actions, true);
    }
  }

  private void runAction(LocalSession session, PendingAction row, boolean checkRow) {
    if (checkRow) {
      session.savepoint(ROW_SAVEPOINT);
    }
    try (Statement action = session.prepare(row.statement())) {
      setClient(false);
      try {
        engine.resolve(
            row,
            transactions.localHead().next(),
            () -> runAsClient(KeyBinder.bind(action, row.conflict().row().key())));
      } finally {
        setClient(true);
      }
      if (checkRow) {
        connection.checkDeferredForeignKeys();
      }
    } catch (SqliteException e) {
      if (!e.isConstraint() || !connection.inTransaction()) {
        throw e;
      }
      if (checkRow) {
        session.rollbackTo(ROW_SAVEPOINT);
      }
    }
    if (checkRow) {
      session.release(ROW_SAVEPOINT);
    }
  }

  private void runAsClient(Statement action) {
    setClient(true);
    try {
      action.run();
    } finally {
      setClient(false);
    }
  }

  /// Switches the restrictions of a client's session, under which no discarded write can be recorded.
  private void setClient(boolean isClient) {
    Connections.limitRowSize(connection, isClient);
    if (isClient) {
      authorizer.resume();
    } else {
      authorizer.disable();
    }
  }
}
