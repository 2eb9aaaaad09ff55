package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.schema.ClusterSchema;
import dev.verdigris.schema.ClusterStatement;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.TableCopy;
import dev.verdigris.schema.UserTriggers;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs client DDL that SQLite cannot run by itself, such as changes to replicated tables. Each
/// statement is atomic.
final class ClientDdl {
  /// Chosen so that it does not collide with the savepoint names of clients.
  private static final String SAVEPOINT = "a statement of the cluster";

  private ClientDdl() {}

  /// Runs a DDL statement. Outside cluster mode, this handles only changes to local tables that
  /// SQLite cannot make itself.
  ///
  /// @param triggers belongs to the transaction, and is checked by [#finishTransaction]
  /// @return false if the statement is not handled here; nothing was done
  static boolean tryExecute(
      Engine engine,
      ClientSqlAuthorizer authorizer,
      UserTriggers triggers,
      TableRebuilds rebuilds,
      String sql) {
    ClusterStatement statement = ClusterStatement.read(engine, sql);
    if (statement == null
        || authorizer.locationOf(statement.table()) != null
        || !authorizer.allowsClusterDdl() && !statement.altersLocalTable(engine.tables())) {
      return false;
    }
    if (authorizer.allowsClusterDdl()) {
      rebuilds.execute(statement, new ClusterDdl(engine, authorizer, triggers));
    } else {
      runInSavepoint(
          engine,
          authorizer,
          _ -> {
            schema(engine, authorizer).alterLocal(statement);
            return List.of();
          });
    }
    authorizer.recordSchemaChange();
    return true;
  }

  private record ClusterDdl(Engine engine, ClientSqlAuthorizer authorizer, UserTriggers triggers)
      implements TableRebuilds.Executor {
    @Override
    public void execute(ClusterStatement statement) {
      ClusterSchema schema = schema(engine, authorizer);
      runInSavepoint(
          engine,
          authorizer,
          enforced -> {
            triggers.recordWorking();
            List<String> changed = schema.change(statement, enforced);
            noticeMissingParents(schema, changed, authorizer);
            return changed;
          });
    }

    @Override
    public boolean tryRebuild(TableCopy copy, String name) {
      List<String> changed =
          runInSavepoint(
              engine,
              authorizer,
              enforced -> {
                triggers.recordWorking();
                List<String> converted =
                    schema(engine, authorizer).tryRebuild(copy, name, enforced);
                if (converted != null && !converted.isEmpty()) {
                  authorizer.setNotice(
                      "rows that other nodes write to table %s at the same time are kept, but lack the values that this copy has computed for (%s)"
                          .formatted(name, String.join(", ", converted)));
                }
                return converted == null ? List.of() : List.of(name);
              });
      return !changed.isEmpty();
    }

    @Override
    public void warnOfReplacement(String name) {
      authorizer.setNotice(
          "table "
              + name
              + " replaces a dropped table, so writes to that one which this node has not received"
              + " are discarded, and rows that they have deleted return. To keep them, use ALTER"
              + " TABLE, or send PRAGMA foreign_keys = OFF, CREATE TABLE, INSERT … SELECT with"
              + " unchanged keys, DROP TABLE without CASCADE and ALTER TABLE … RENAME as one"
              + " transaction, in the sqlite dialect");
    }

    @Override
    public boolean wasDropped(String name) {
      return schema(engine, authorizer).wasDropped(name);
    }

    @Override
    public boolean wasDroppedByClient(String name) {
      return schema(engine, authorizer).wasDroppedByClient(name);
    }

    @Override
    public @Nullable String successorOf(String table) {
      return schema(engine, authorizer).successorOf(table);
    }
  }

  /// Call this at the end of a transaction that has changed the schema. It rejects the transaction
  /// if its result breaks a trigger.
  ///
  /// It then applies the cluster's changes that were waiting for a name to become free, or for a
  /// local object to be dropped. This is deferred to the end because the transaction itself may
  /// reuse the name.
  static void finishTransaction(
      Engine engine, ClientSqlAuthorizer authorizer, UserTriggers triggers) {
    try {
      triggers.requireStillWorking();
    } catch (SchemaException rejection) {
      throw authorizer.deny(rejection);
    }
    ClusterSchema schema = schema(engine, authorizer);
    if (authorizer.allowsClusterDdl() && schema.hasWaitingChanges()) {
      runInSavepoint(engine, authorizer, _ -> schema.reconcile(false).changed());
    }
  }

  private static ClusterSchema schema(Engine engine, ClientSqlAuthorizer authorizer) {
    return new ClusterSchema(engine, table -> authorizer.locationOf(table) != null);
  }

  /// @param change receives whether foreign keys are enforced, and returns the tables that it
  ///     changed
  /// @return those tables
  private static List<String> runInSavepoint(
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
    return changed;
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
