package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.schema.ClusterSchema;
import dev.verdigris.schema.ClusterStatement;
import dev.verdigris.schema.SchemaRefused;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import java.util.List;
import java.util.function.Function;

/// Does what clients' statements say that change the tables of the cluster, as a whole or not at
/// all.
final class ClientSchema {
  /// Away from the names that clients give.
  private static final String SAVEPOINT = "a statement of the cluster";

  private ClientSchema() {}

  /// Where clients do not change the tables of the cluster, only those that are on this node only
  /// are changed, by what SQLite itself cannot do.
  ///
  /// @return false if it is no such statement; nothing was done then
  static boolean change(Engine engine, ClientSqlAuthorizer guard, String sql) {
    ClusterStatement statement = ClusterStatement.read(engine, sql);
    if (statement == null
        || guard.placeOf(statement.table()) != null
        || !guard.isOfCluster() && !statement.isOfPlainTable(engine.tables())) {
      return false;
    }
    ClusterSchema schema = schema(engine, guard);
    if (guard.isOfCluster()) {
      run(
          engine,
          guard,
          enforced -> {
            List<String> changed = schema.change(statement, enforced);
            tellOfAwaited(schema, changed, guard);
            return changed;
          });
    } else {
      run(
          engine,
          guard,
          _ -> {
            schema.changeOwn(statement);
            return List.of();
          });
    }
    guard.noteSchemaChange();
    return true;
  }

  /// To be called at the end of a transaction that has changed tables. What other nodes will make
  /// as they hear of it, since its name is free now, is made here as well: the transaction itself
  /// may have wanted that name again.
  static void passOnNames(Engine engine, ClientSqlAuthorizer guard) {
    ClusterSchema schema = schema(engine, guard);
    if (guard.isOfCluster() && schema.isBehind()) {
      run(engine, guard, _ -> schema.follow(false).changed());
    }
  }

  private static ClusterSchema schema(Engine engine, ClientSqlAuthorizer guard) {
    return new ClusterSchema(engine, table -> guard.placeOf(table) != null);
  }

  /// @param change told whether references are enforced; returns the tables that it has changed
  private static void run(
      Engine engine, ClientSqlAuthorizer guard, Function<Boolean, List<String>> change) {
    Connection connection = engine.sql().connection();
    engine.savepoint(SAVEPOINT);
    boolean enforced = engine.sql().enforcesReferences();
    engine.sql().enforceReferences(false); // or tables could not be made anew
    List<String> changed;
    boolean stands = false;
    try {
      changed = change.apply(enforced);
      stands = true;
    } catch (SchemaRefused refused) {
      throw guard.refused(refused);
    } finally {
      engine.sql().enforceReferences(enforced);
      if (connection.inTransaction()) {
        if (!stands) {
          engine.rollbackTo(SAVEPOINT);
          engine.schemaUndone();
        }
        engine.release(SAVEPOINT);
      }
    }
    engine.refresh();
    engine.lookAtReferences(changed);
    engine.settleTriggers();
    connection.forgetStatements(); // made for the tables of before
  }

  private static void tellOfAwaited(
      ClusterSchema schema, List<String> changed, ClientSqlAuthorizer guard) {
    for (String table : changed) {
      List<String> awaited = schema.awaitedBy(table);
      if (!awaited.isEmpty()) {
        guard.say(
            "table "
                + table
                + " refers to what is not there yet ("
                + String.join(", ", awaited)
                + "): REFERENCES holds as soon as it is");
      }
    }
  }
}
