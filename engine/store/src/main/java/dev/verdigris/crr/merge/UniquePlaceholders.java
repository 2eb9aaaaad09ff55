package dev.verdigris.crr.merge;

import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.tables.EngineSql;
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

/// Has a row of peers written that SQLite refuses since another has one of its unique values.
///
/// It may be that other one which has to give way, or it does so with the next row of the same
/// version. So nothing is decided here: the row shows a stand-in for each such value, and stands in
/// the list of conflicts as one that waits for itself, until the batch is over.
final class UniquePlaceholders {
  private final EngineSql sql;
  private final ReplicatedTable table;
  private final List<UniqueKey> uniques;
  private final BitSet hidden = new BitSet();
  private final SqlValue[] written;
  private PackedKey key = PackedKey.pack(List.of());
  private int attempt;

  UniquePlaceholders(EngineSql sql, ReplicatedTable table) {
    this.sql = sql;
    this.table = table;
    this.uniques = table.isPresent() ? UniqueKeys.of(sql, table.name()) : List.of();
    this.written = new SqlValue[uniques.isEmpty() ? 0 : table.columns().size()];
  }

  /// Whether the schema says what to do with rows that have the same values.
  boolean haveChoice() {
    return uniques.stream().anyMatch(unique -> unique.choice() != UniqueKey.Choice.LIST);
  }

  /// Turns to another row.
  void begin() {
    hidden.clear();
  }

  /// Runs a statement that writes the row.
  ///
  /// @return false if another row has one of its unique values; nothing was written then
  boolean runOrClash(Statement statement) {
    try {
      statement.run();
      return true;
    } catch (SqliteException e) {
      if (uniques.isEmpty() || !e.isOfUnique()) {
        throw e;
      }
      return false;
    }
  }

  /// Has all unique values of the row hidden.
  ///
  /// @param columns gets the columns that show stand-ins
  /// @param values by column
  void hide(PackedKey row, BitSet columns, IntFunction<SqlValue> values) {
    key = row;
    for (UniqueKey unique : uniques) {
      int column = table.columns().indexOf(unique.standIn());
      SqlValue value = values.apply(column);
      if (!value.equals(SqlValue.NULL)) {
        hidden.set(column);
        written[column] = value;
        columns.set(column);
        Conflicts.expect(sql, new RowKey(table.name(), row), unique);
      }
    }
  }

  /// Runs a statement that writes the row with what is [#shown].
  void run(Supplier<Statement> statement) {
    attempt = 0;
    PlaceholderRowWriter.run(sql, statement, () -> attempt++);
  }

  /// Whether any column of the row shows a stand-in.
  boolean areShown() {
    return !hidden.isEmpty();
  }

  /// Whether a column of the row shows a stand-in.
  boolean isHidden(int column) {
    return hidden.get(column);
  }

  /// What is shown in the place of what was written.
  SqlValue shown(int column) {
    for (UniqueKey unique : uniques) {
      if (table.columns().get(column).equals(unique.standIn())) {
        return unique.standIn(key, written[column], attempt);
      }
    }
    throw new IllegalArgumentException("column " + column + " shows what was written");
  }

  SqlValue written(int column) {
    return written[column];
  }
}
