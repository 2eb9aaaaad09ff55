package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.function.Supplier;

/// Writes a row that contains a [placeholder value][UniqueKey], even if the placeholder violates a
/// `CHECK` constraint.
public final class PlaceholderRowWriter {
  /// The maximum number of placeholder values to try.
  private static final int ATTEMPTS_MAX = 100;

  private PlaceholderRowWriter() {}

  /// Runs a statement, retrying with other placeholders until it succeeds.
  ///
  /// @param statement supplies the statement with its values bound
  /// @param next advances to another placeholder when the current one is already in use
  public static void run(EngineSql sql, Supplier<Statement> statement, Runnable next) {
    for (int attempt = 1; ; attempt++) {
      try {
        statement.get().run();
        return;
      } catch (SqliteException e) {
        if (e.isCheckViolation()) {
          runWithoutChecks(sql, statement);
          return;
        }
        if (!e.isUniqueViolation() || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
      next.run();
    }
  }

  /// Skipping `CHECK` is safe: the original value passed it and is restored when the conflict ends.
  private static void runWithoutChecks(EngineSql sql, Supplier<Statement> statement) {
    sql.connection().exec("PRAGMA ignore_check_constraints = ON");
    try {
      statement.get().run();
    } finally {
      sql.connection().exec("PRAGMA ignore_check_constraints = OFF");
    }
  }
}
