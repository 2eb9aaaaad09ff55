package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.function.Supplier;

/// Writes merged data to a replicated table. The write has been committed on another node, so this
/// node must not reject it: what a constraint or trigger rejects would depend on the order in which
/// changes arrive.
///
/// The statement first runs with everything enabled, because each setting that changes makes SQLite
/// recompile all statements. After a failure, whatever may have caused it is disabled:
///
/// - `CHECK` constraints and foreign keys stay disabled, and their violations are listed at the end
///   of the transaction.
/// - Triggers are skipped for this statement only, which is [recorded][EngineSql#skipTriggers].
///   If a trigger has ended the transaction, they are skipped in its [next attempt][TriggerRollbacks].
public final class ForcedWrite {
  private ForcedWrite() {}

  /// Runs a statement that writes one row.
  ///
  /// @param statement supplies the statement with its values bound
  /// @throws SqliteException if another row has the same unique values, if a generated column or an
  ///     index cannot be computed, or if the transaction has ended
  public static void run(EngineSql sql, RowKey row, Supplier<Statement> statement) {
    String table = row.table();
    String rollback = sql.triggerRollbacks().errorOf(row);
    try {
      if (rollback == null) {
        statement.get().run();
      } else {
        sql.skipTriggers(table, rollback, () -> statement.get().run());
      }
    } catch (SqliteException e) {
      if (rollback == null && e.isConstraint() && !sql.connection().inTransaction()) {
        sql.triggerRollbacks().add(row, e.message());
      }
      if (!isRetryable(sql, e)) {
        throw e;
      } else if (e.isConstraint() && sql.connection().changes() > 0) {
        sql.recordFailedTrigger(
            table, e.message()); // `OR FAIL` in an `AFTER` trigger keeps the row
      } else if (isDuplicate(table, e)) {
        throw e;
      } else if (sql.enforcesChecks() && (e.isCheckViolation() || !e.isConstraint())) {
        sql.enforceChecks(false); // a condition can also fail with an error, as JSON functions do
        run(sql, row, statement);
      } else if (sql.enforcesForeignKeys()
          && e.extendedCode() == ResultCode.CONSTRAINT_FOREIGNKEY) {
        sql.enforceForeignKeys(false);
        run(sql, row, statement);
      } else if (hasUserTriggers(sql, table)) {
        sql.skipTriggers(table, e.message(), () -> statement.get().run());
      } else {
        throw e;
      }
    }
  }

  /// Returns whether a failure concerns only its statement, and not the database or transaction.
  public static boolean isRetryable(EngineSql sql, SqliteException failure) {
    return !failure.isFatal()
        && !failure.isBusy()
        && !failure.isInterrupted()
        && sql.connection().inTransaction();
  }

  /// Returns whether a unique key of this table failed, and not one of a table that a trigger
  /// writes.
  public static boolean isDuplicate(String table, SqliteException failure) {
    return failure.isUniqueViolation()
        && failure.message().startsWith("UNIQUE constraint failed: " + table + ".");
  }

  private static boolean hasUserTriggers(EngineSql sql, String table) {
    return sql.triggersOn(table).stream().anyMatch(name -> !name.contains(Names.TABLE_PREFIX));
  }
}
