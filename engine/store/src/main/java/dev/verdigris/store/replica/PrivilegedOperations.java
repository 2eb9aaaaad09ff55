package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.keys.KeyGenerator;
import dev.verdigris.crr.tables.ProtectedTable;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Position;
import dev.verdigris.schema.Migration;
import dev.verdigris.schema.PostgresSteps;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.schema.UserTriggers;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Internal operations that a client session needs and that the authorizer would deny to client
/// SQL. Confined to the writer thread.
final class PrivilegedOperations {
  private static final String NO_OP_SQL = "DELETE FROM __vg_state WHERE false";

  private final Engine engine;
  private final ClientSqlAuthorizer authorizer;
  private final UserTriggers triggers;
  private final TableRebuilds rebuilds;

  PrivilegedOperations(Engine engine, ClientSqlAuthorizer authorizer) {
    this.engine = engine;
    this.authorizer = authorizer;
    this.triggers = new UserTriggers(engine);
    this.rebuilds = new TableRebuilds(engine);
  }

  KeyGenerator keys() {
    return engine.keys();
  }

  /// See [Engine#writeClocksImmediately].
  void writeClocksAtOnce() {
    runUnrestricted(engine::writeClocksImmediately);
  }

  /// See [Engine#ensureCaptureFiresFirst].
  void fireFirst() {
    runUnrestricted(engine::ensureCaptureFiresFirst);
  }

  /// See [dev.verdigris.crr.tables.EngineSql#enforceForeignKeys].
  void disableForeignKeys() {
    engine.sql().enforceForeignKeys(false);
  }

  void withoutForeignKeys(Runnable work) {
    engine.sql().withoutForeignKeys(work);
  }

  /// See [Engine#savepoint].
  void savepoint(String name) {
    rebuilds.keepLastDrop();
    runUnrestricted(() -> engine.savepoint(name));
  }

  void rollbackTo(String savepoint) {
    rebuilds.onRollback();
    runUnrestricted(() -> {
      engine.rollbackTo(savepoint);
      if (authorizer.hasSchemaChange()) {
        engine.onSchemaRollback();
      }
    });
  }

  void release(String savepoint) {
    rebuilds.keepLastDrop();
    runUnrestricted(() -> engine.release(savepoint));
  }

  /// Runs a PostgreSQL statement that takes several statements in SQLite.
  ///
  /// @param executor runs one statement as the client
  /// @return false if `sql` is not such a statement; nothing was done
  boolean tryRunPostgresSteps(String sql, Consumer<String> executor) {
    PostgresSteps steps = PostgresSteps.of(engine.sql().connection(), sql);
    if (steps == null) {
      return false;
    }

    boolean enforced = engine.sql().enforcesForeignKeys();
    engine.sql().enforceForeignKeys(enforced && !steps.ignoresForeignKeys());
    try {
      steps.statements().forEach(executor);
    } finally {
      engine.sql().enforceForeignKeys(enforced);
    }

    return true;
  }

  /// Runs a DDL statement that SQLite cannot run by itself.
  ///
  /// @return false if `sql` is not such a statement; nothing was done
  boolean tryRunDdl(String sql) {
    if (!authorizer.allowsDdl()) {
      return false;
    }
    authorizer.disable();
    try {
      return ClientDdl.tryExecute(engine, authorizer, triggers, rebuilds, sql);
    } finally {
      authorizer.resume(); // Keeps the denial reason, if there is one.
    }
  }

  /// See [ClientDdl#finishTransaction]. The authorizer must be disabled.
  void finishDdl() {
    ClientDdl.finishTransaction(engine, authorizer, triggers);
    rebuilds.finish();
  }

  /// Must be called for each statement other than those that [#tryRunDdl] runs.
  void beforePlainStatement(String sql) {
    if (rebuilds.isActive()) {
      runUnrestricted(() -> rebuilds.beforeOtherStatement(sql));
    }
  }

  /// See [Migration#plan].
  List<String> planMigration(List<String> definitions) {
    authorizer.disable();
    try {
      List<String> statements = Migration.plan(engine, SchemaText.all("migration", definitions));
      if (!statements.isEmpty() && !authorizer.allowsClusterDdl()) {
        throw authorizer.deny(
            "the migration would change the replicated tables, starting with `"
                + statements.getFirst()
                + "`; change the schema files and run `verdigris reload`, or set db.ddl ="
                + " \"cluster\" on all nodes");
      }
      return statements;
    } catch (SchemaException rejection) {
      throw authorizer.deny(rejection);
    } finally {
      authorizer.resume(); // Keeps the denial reason, if there is one.
    }
  }

  /// See [WriteSession#writeProtected].
  void writeProtected(Consumer<Connection> work) {
    rebuilds.keepLastDrop();
    runUnrestricted(() -> {
      Connection connection = engine.sql().connection();
      if (!ProtectedTable.isPresent(engine.tables())) {
        authorizer.recordSchemaChange();
        engine.writeClocksImmediately();
        SchemaManager.createProtectedTable(engine);
        engine.refresh();
        engine.reconcileTriggers();
        connection.clearStatementCache();
      }
      authorizer.recordProtectedChange();
      work.accept(connection);
    });
  }

  void withIdempotencyTable(Consumer<IdempotencyTable> work) {
    rebuilds.keepLastDrop();
    runUnrestricted(() -> work.accept(new IdempotencyTable(engine.sql())));
  }

  void guardRows(@Nullable OwnedRows rows) {
    engine.setVeto(rows);
  }

  void loadOwners(OwnedRows rows) {
    runUnrestricted(() -> rows.loadOwners(engine.sql().connection()));
  }

  boolean hasUnchangedRow() {
    return engine.hasUnchangedRow();
  }

  /// Returns null if the transaction has changed no replicated row.
  @Nullable Position positionOf(DbVersion version) {
    return engine.hasCaptured()
        ? new Position(engine.actor(), engine.localEpoch().pinId(), version.value())
        : null;
  }

  /// Returns a no-op statement, to substitute for one that has already been run.
  Statement noOpStatement() {
    var statement = new Statement[1];
    runUnrestricted(() -> statement[0] = engine.sql().connection().prepare(NO_OP_SQL));
    return statement[0];
  }

  private void runUnrestricted(Runnable work) {
    authorizer.disable();
    try {
      work.run();
    } finally {
      authorizer.enable();
    }
  }
}
