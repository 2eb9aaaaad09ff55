package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ForcedWrite;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowExpressions;
import dev.verdigris.crr.tables.RowExpressions.Check;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Rows;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Evaluates the `CHECK` constraints of one table on its stored rows.
public final class CheckedRows {
  private final EngineSql sql;
  private final ReplicatedTable table;
  private final List<Check> checks;

  public CheckedRows(EngineSql sql, ReplicatedTable table) {
    this.sql = sql;
    this.table = table;
    this.checks = RowExpressions.of(sql, table.name()).checks();
  }

  /// A constraint that a row violates.
  ///
  /// @param values the values of the constraint's columns
  public record Violation(Check check, List<SqlValue> values) {}

  boolean isFor(ReplicatedTable other) {
    return table == other;
  }

  public boolean hasChecks() {
    return !checks.isEmpty();
  }

  /// Returns the constraints that a row violates, or none if the row does not exist. A condition
  /// that fails with an error is violated, since SQLite would reject the row.
  public List<Violation> violations(PackedKey key) {
    var violations = new ArrayList<Violation>();
    for (Check check : checks) {
      if (isViolated(check, key)) {
        violations.add(new Violation(check, values(check, key)));
      }
    }
    return violations;
  }

  private boolean isViolated(Check check, PackedKey key) {
    Rows row = selectRow("NOT (" + check.condition() + ")", key).rows();
    try {
      return row.number() != 0;
    } catch (SqliteException e) {
      if (!ForcedWrite.isRetryable(sql, e)) {
        throw e;
      }
      return true;
    }
  }

  private List<SqlValue> values(Check check, PackedKey key) {
    if (check.columns().isEmpty()) {
      return List.of();
    }
    return selectRow(Names.quotedList(check.columns()), key)
        .rows()
        .one(row -> SqlValues.read(row, 0, check.columns().size()));
  }

  private Statement selectRow(String results, PackedKey key) {
    return KeyBinder.bind(sql.get(new TableSql(table).selectOfRow(results)), key);
  }

  /// Visits every row that may violate a constraint. The visitor must not write to the table.
  public void forEachSuspect(Consumer<PackedKey> visitor) {
    String all = "SELECT " + Names.quotedList(table.keys()) + " FROM " + Names.quoted(table.name());
    for (Check check : checks) {
      try {
        forEachKey(all + " WHERE NOT (" + check.condition() + ")", visitor);
      } catch (SqliteException e) {
        if (!ForcedWrite.isRetryable(sql, e)) {
          throw e;
        }
        forEachKey(all, visitor); // the condition fails with an error on an unknown row
        return;
      }
    }
  }

  private void forEachKey(String query, Consumer<PackedKey> visitor) {
    sql.connection()
        .query(query)
        .forEach(
            row -> visitor.accept(table.normalizeKey(SqlValues.read(row, 0, table.keys().size()))));
  }
}
