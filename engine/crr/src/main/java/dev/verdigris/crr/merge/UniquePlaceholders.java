package dev.verdigris.crr.merge;

import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ForcedWrite;
import dev.verdigris.crr.tables.PlaceholderRowWriter;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// Writes a remote row that SQLite rejects because another row has one of its unique values.
///
/// The other row may be the loser, or a later change in the same version may resolve the conflict,
/// so nothing is decided here. The row gets a placeholder for each unique value, and is listed as
/// conflicting with itself until the end of the batch.
final class UniquePlaceholders {
  private final EngineSql sql;
  private final ReplicatedTable table;
  private final List<UniqueKey> uniques;
  private final BitSet substituted = new BitSet();
  private final SqlValue[] original;
  private PackedKey key = PackedKey.pack(List.of());
  private int attempt;

  UniquePlaceholders(EngineSql sql, ReplicatedTable table) {
    this.sql = sql;
    this.table = table;
    this.uniques = table.isPresent() ? UniqueKeys.of(sql, table.name()) : List.of();
    this.original = new SqlValue[uniques.isEmpty() ? 0 : table.columns().size()];
  }

  /// Returns whether any unique key has an `ON CONFLICT` resolution.
  boolean haveResolution() {
    return uniques.stream().anyMatch(unique -> unique.resolution() != UniqueKey.Resolution.LIST);
  }

  /// Resets the state for the next row.
  void begin() {
    substituted.clear();
  }

  /// Runs a statement that writes the row.
  ///
  /// @return false if another row has one of its unique values, in which case nothing was written
  boolean tryRun(RowKey row, Supplier<Statement> statement) {
    try {
      ForcedWrite.run(sql, row, statement);
      return true;
    } catch (SqliteException e) {
      if (uniques.isEmpty() || !e.isUniqueViolation()) {
        throw e;
      }
      return false;
    }
  }

  List<UniqueKey> allKeys() {
    return uniques;
  }

  /// Replaces the values of some unique keys of the row with placeholders.
  ///
  /// @param columns receives the columns that get placeholders
  /// @param values the values, by column
  void substitute(
      PackedKey row, List<UniqueKey> keys, BitSet columns, IntFunction<SqlValue> values) {
    key = row;
    for (UniqueKey unique : keys) {
      int column = table.columns().indexOf(unique.placeholderColumn());
      SqlValue value = values.apply(column);
      if (!value.equals(SqlValue.NULL)) {
        substituted.set(column);
        original[column] = value;
        columns.set(column);
        Conflicts.addProvisional(sql, new RowKey(table.name(), row), unique);
      }
    }
  }

  /// Runs a statement that writes the row with its [placeholders][#placeholder].
  void run(Supplier<Statement> statement) {
    attempt = 0;
    PlaceholderRowWriter.run(sql, new RowKey(table.name(), key), statement, () -> attempt++);
  }

  /// Returns whether any column of the row has a placeholder.
  boolean areInUse() {
    return !substituted.isEmpty();
  }

  /// Returns whether this column of the row has a placeholder.
  boolean isSubstituted(int column) {
    return substituted.get(column);
  }

  /// Returns the placeholder for a column.
  SqlValue placeholder(int column) {
    for (UniqueKey unique : uniques) {
      if (table.columns().get(column).equals(unique.placeholderColumn())) {
        return unique.placeholder(key, original[column], attempt);
      }
    }
    throw new IllegalArgumentException("column " + column + " has no placeholder");
  }

  SqlValue original(int column) {
    return original[column];
  }
}
