package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.references.Orphans;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.TransactionRolledBackException;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import dev.verdigris.store.connection.Connections;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the `ON DELETE` action for orphans: rows whose parent was deleted by a node that had not
/// yet received them.
public final class OrphanActions {
  /// The savepoint around the action on one row.
  private static final String ROW_SAVEPOINT = "settled";

  private final LocalWrites localWrites;
  private final Engine engine;
  private final ClientSqlAuthorizer authorizer;
  private final Connection connection;

  OrphanActions(LocalWrites localWrites, Engine engine, ClientSqlAuthorizer authorizer) {
    this.authorizer = authorizer;
    this.localWrites = localWrites;
    this.engine = engine;
    this.connection = engine.sql().connection();
  }

  /// Returns whether [#resolveOverdue] may find work. Thread-safe.
  public boolean mayHaveOrphans() {
    return engine.mayHaveOverdueResolutions();
  }

  /// Resolves the rows that this node wrote and that the last merge orphaned.
  ///
  /// @return null if nothing was written
  @Nullable Commit resolveLocallyWritten() {
    return resolve(engine.takeLocalResolutions(), false);
  }

  /// Resolves the orphans that the node which wrote them has not resolved within `gracePeriod`.
  /// Call this periodically; each call continues where the previous one stopped.
  ///
  /// @return null if nothing was written
  public @Nullable Commit resolveOverdue(Duration gracePeriod) {
    engine.reloadIfInvalidated();
    return resolve(engine.overdueResolutions(gracePeriod), true);
  }

  /// Runs the actions as an ordinary local transaction. A row whose action violates a constraint,
  /// for example because other rows reference it, remains listed as an orphan.
  private @Nullable Commit resolve(List<Orphans.PendingAction> orphans, boolean isOverdue) {
    if (orphans.isEmpty()) {
      return null;
    }
    try {
      return resolveInTransaction(orphans, isOverdue, false);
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
  private @Nullable Commit resolveInTransaction(
      List<Orphans.PendingAction> orphans, boolean isOverdue, boolean checkEachRow) {
    try {
      return localWrites
          .transact(
              session -> {
                if (isOverdue) { // The rows' writer must also list them when it returns.
                  engine.replacedWrites().claimNothing();
                }
                orphans.forEach(row -> runAction(session, row, checkEachRow));
                connection.checkDeferredForeignKeys();
                return true;
              })
          .commit();
    } catch (SqliteException e) {
      if (checkEachRow || !e.isConstraint()) {
        throw e;
      }
      return resolveInTransaction(orphans, isOverdue, true);
    }
  }

  private void runAction(LocalSession session, Orphans.PendingAction row, boolean checkRow) {
    if (checkRow) {
      session.savepoint(ROW_SAVEPOINT);
    }
    try (Statement action = session.prepare(row.statement())) {
      setClient(false);
      try {
        engine.resolve(row, () -> runAsClient(KeyBinder.bind(action, row.key())));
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
