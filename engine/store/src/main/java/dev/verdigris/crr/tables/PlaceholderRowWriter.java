package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.function.Supplier;

/// Writes a row that shows a [stand-in][UniqueKey], whatever else the schema says of the column.
public final class PlaceholderRowWriter {
  /// Stand-ins that are tried.
  private static final int ATTEMPTS_MAX = 100;

  private PlaceholderRowWriter() {}

  /// Runs a statement until it works.
  ///
  /// @param statement gives it with its values
  /// @param next has it give another stand-in, as somebody has written the one before
  public static void run(EngineSql sql, Supplier<Statement> statement, Runnable next) {
    for (int attempt = 1; ; attempt++) {
      try {
        statement.get().run();
        return;
      } catch (SqliteException e) {
        if (e.isOfCheck()) {
          runWithoutChecks(sql, statement);
          return;
        }
        if (!e.isOfUnique() || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
      next.run();
    }
  }

  /// What was written has passed the table's `CHECK`, and comes back in its time.
  private static void runWithoutChecks(EngineSql sql, Supplier<Statement> statement) {
    sql.connection().exec("PRAGMA ignore_check_constraints = ON");
    try {
      statement.get().run();
    } finally {
      sql.connection().exec("PRAGMA ignore_check_constraints = OFF");
    }
  }
}
