package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.keys.KeyGenerator;
import dev.verdigris.schema.PostgresSteps;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// What a client's session has done for it that the client itself may not. On the writer's thread.
final class Privileged {
  private static final String NOTHING = "DELETE FROM __vg_state WHERE false";

  /// What dumps of SQLite begin with.
  private static final Pattern LEAVE_REFERENCES =
      Pattern.compile(
          "PRAGMA\\s+foreign_keys\\s*=\\s*(?:OFF|0|FALSE|NO)\\s*;?", Pattern.CASE_INSENSITIVE);

  private final Engine engine;
  private final ClientSqlAuthorizer guard;

  Privileged(Engine engine, ClientSqlAuthorizer guard) {
    this.engine = engine;
    this.guard = guard;
  }

  KeyGenerator keys() {
    return engine.keys();
  }

  /// See [Engine#writeClocksAtOnce].
  void writeClocksAtOnce() {
    run(engine::writeClocksAtOnce);
  }

  /// See [Engine#fireFirst].
  void fireFirst() {
    run(engine::fireFirst);
  }

  /// See [dev.verdigris.crr.tables.EngineSql#enforceReferences].
  void leaveReferences() {
    engine.sql().enforceReferences(false);
  }

  /// Does what `PRAGMA foreign_keys = OFF` says, for the rest of the transaction.
  ///
  /// @return false if it is another statement
  boolean leavesReferences(String sql) {
    boolean leaves = LEAVE_REFERENCES.matcher(sql).matches();
    if (leaves) {
      leaveReferences();
    }
    return leaves;
  }

  /// See [Engine#savepoint].
  void savepoint(String name) {
    run(() -> engine.savepoint(name));
  }

  void rollbackTo(String savepoint) {
    run(
        () -> {
          engine.rollbackTo(savepoint);
          if (guard.hasSchemaChange()) {
            engine.schemaUndone();
          }
        });
  }

  void release(String savepoint) {
    run(() -> engine.release(savepoint));
  }

  /// Does what PostgreSQL's clients say in one statement, and SQLite in several.
  ///
  /// @param run runs one of a client's
  /// @return false if it is another statement; nothing was done then
  boolean takeSteps(String sql, Consumer<String> run) {
    PostgresSteps steps = PostgresSteps.of(engine.sql().connection(), sql);
    if (steps == null) {
      return false;
    }
    boolean enforced = engine.sql().enforcesReferences();
    engine.sql().enforceReferences(enforced && !steps.leavesReferences());
    try {
      steps.statements().forEach(run);
    } finally {
      engine.sql().enforceReferences(enforced);
    }
    return true;
  }

  /// Does what a statement says that changes tables, where SQLite alone cannot.
  ///
  /// @return false if it is none; nothing was done then
  boolean changeTables(String sql) {
    if (!guard.allowsSchema()) {
      return false;
    }
    guard.off();
    try {
      return ClientSchema.change(engine, guard, sql);
    } finally {
      guard.resume(); // and keep the refusal, if it is one
    }
  }

  /// A statement that does nothing, in the place of one that is done.
  Statement nothing() {
    var nothing = new Statement[1];
    run(() -> nothing[0] = engine.sql().connection().prepare(NOTHING));
    return nothing[0];
  }

  private void run(Runnable work) {
    guard.off();
    try {
      work.run();
    } finally {
      guard.on();
    }
  }
}
