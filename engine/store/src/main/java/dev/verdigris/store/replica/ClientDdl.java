package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.schema.ClusterSchema;
import dev.verdigris.schema.ClusterStatement;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import java.util.List;
import java.util.function.Function;

/// Runs client DDL that SQLite cannot run by itself, such as changes to replicated tables. Each
/// statement is atomic.
final class ClientDdl {
  /// Chosen so that it does not collide with the savepoint names of clients.
  private static final String SAVEPOINT = "a statement of the cluster";

  private ClientDdl() {}

  /// Runs a DDL statement. Outside cluster mode, this handles only changes to local tables that
  /// SQLite cannot make itself.
  ///
  /// @return false if the statement is not handled here; nothing was done
  static boolean tryExecute(Engine engine, ClientSqlAuthorizer authorizer, String sql) {
    ClusterStatement statement = ClusterStatement.read(engine, sql);
    if (statement == null
        || authorizer.locationOf(statement.table()) != null
        || !authorizer.allowsClusterDdl() && !statement.altersLocalTable(engine.tables())) {
      return false;
    }
    ClusterSchema schema = schema(engine, authorizer);
    if (authorizer.allowsClusterDdl()) {
      runInSavepoint(
          engine,
          authorizer,
          enforced -> {
            List<String> changed = schema.change(statement, enforced);
            noticeMissingParents(schema, changed, authorizer);
            return changed;
          });
    } else {
      runInSavepoint(
          engine,
          authorizer,
          _ -> {
            schema.alterLocal(statement);
            return List.of();
          });
    }
    authorizer.recordSchemaChange();
    return true;
  }

  /// Call this at the end of a transaction that has changed tables. If it has freed a table name,
  /// other nodes will give that name to a waiting table when they receive the change, so this node
  /// does the same. This is deferred to the end because the transaction itself may reuse the name.
  static void reassignFreedNames(Engine engine, ClientSqlAuthorizer authorizer) {
    ClusterSchema schema = schema(engine, authorizer);
    if (authorizer.allowsClusterDdl() && schema.hasMissingObjects()) {
      runInSavepoint(engine, authorizer, _ -> schema.reconcile(false).changed());
    }
  }

  private static ClusterSchema schema(Engine engine, ClientSqlAuthorizer authorizer) {
    return new ClusterSchema(engine, table -> authorizer.locationOf(table) != null);
  }

  /// @param change receives whether foreign keys are enforced, and returns the tables that it
  ///     changed
  private static void runInSavepoint(
      Engine engine, ClientSqlAuthorizer authorizer, Function<Boolean, List<String>> change) {
    Connection connection = engine.sql().connection();
    engine.savepoint(SAVEPOINT);
    boolean enforced = engine.sql().enforcesForeignKeys();
    engine.sql().enforceForeignKeys(false); // Foreign keys would prevent table rebuilds.
    List<String> changed;
    boolean succeeded = false;
    try {
      changed = change.apply(enforced);
      succeeded = true;
    } catch (SchemaException rejection) {
      throw authorizer.deny(rejection);
    } finally {
      engine.sql().enforceForeignKeys(enforced);
      if (connection.inTransaction()) {
        if (!succeeded) {
          engine.rollbackTo(SAVEPOINT);
          engine.onSchemaRollback();
        }
        engine.release(SAVEPOINT);
      }
    }
    engine.refresh();
    engine.recheckForeignKeys(changed);
    engine.reconcileTriggers();
    connection.clearStatementCache(); // They were compiled for the old tables.
  }

  private static void noticeMissingParents(
      ClusterSchema schema, List<String> changed, ClientSqlAuthorizer authorizer) {
    for (String table : changed) {
      List<String> missing = schema.missingParents(table);
      if (!missing.isEmpty()) {
        authorizer.setNotice(
            "table "
                + table
                + " references tables that do not exist yet ("
                + String.join(", ", missing)
                + "); the foreign key is enforced once they exist");
      }
    }
  }
}
