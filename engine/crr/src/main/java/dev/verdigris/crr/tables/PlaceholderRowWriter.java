package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.function.Supplier;

/// Writes a row that contains a [placeholder value][UniqueKey].
public final class PlaceholderRowWriter {
  /// The number of placeholders that a row may keep. Later ones are temporary: they let the row be
  /// written until the conflicts of its table are resolved.
  public static final int ATTEMPTS_MAX = 100;

  private PlaceholderRowWriter() {}

  /// Runs a statement, retrying with other placeholders until it succeeds.
  ///
  /// @param statement supplies the statement with its values bound
  /// @param next advances to another placeholder when the current one is already in use
  public static void run(EngineSql sql, RowKey row, Supplier<Statement> statement, Runnable next) {
    for (int attempt = 1; ; attempt++) {
      try {
        ForcedWrite.run(sql, row, statement);
        return;
      } catch (SqliteException e) {
        if (!e.isUniqueViolation() || attempt == 2 * ATTEMPTS_MAX) {
          throw e;
        }
      }
      next.run();
    }
  }
}
