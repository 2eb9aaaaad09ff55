package dev.verdigris.crr;

import dev.verdigris.crr.conflicts.Uniqueness;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.crr.tables.UnwrittenCells;
import java.util.List;

/// Recomputes what a database of version 0.1.0 has derived from its merged data by other rules:
/// placeholders, the empty values of `NOT NULL` columns, and the list of conflicts. The node then
/// shows the same rows as one that has received the same changes since.
final class DerivedValuesUpgrade {

  private DerivedValuesUpgrade() {}

  /// Upgrades the values if necessary, within the current transaction.
  ///
  /// @return the tables whose conflicts must be checked again
  static List<String> run(EngineSql sql, Tables tables, Uniqueness uniqueness) {
    sql.run("INSERT OR IGNORE INTO __vg_state VALUES ('" + Layout.TYPED_PLACEHOLDERS_KEY + "', 1)");
    if (sql.connection().changes() == 0 || tables.present().isEmpty()) {
      return List.of();
    }
    List<ReplicatedTable> present = List.copyOf(tables.present());
    Runnable upgrade =
        () -> {
          for (ReplicatedTable table : present) {
            refreshEmptyValues(sql, table);
            uniqueness.refreshPlaceholders(table.name());
          }
        };
    sql.withoutTriggers(() -> sql.withoutChecks(() -> sql.withoutForeignKeys(upgrade)));
    return present.stream().map(ReplicatedTable::name).toList();
  }

  private static void refreshEmptyValues(EngineSql sql, ReplicatedTable table) {
    // Changing a column of a unique key could create a duplicate.
    List<String> unique =
        UniqueKeys.of(sql, table.name()).stream().flatMap(key -> key.columns().stream()).toList();
    ImplicitDefault.of(sql, table.name())
        .forEach((name, value) -> {
          int column = table.columns().indexOf(name);
          if (column >= 0
              && table.storages().get(column).isRequired()
              && value.isFormattedEmptyValue()
              && !unique.contains(name)) {
            sql.connection().exec(UnwrittenCells.refresh(table, column, value.value()));
          }
        });
  }
}
