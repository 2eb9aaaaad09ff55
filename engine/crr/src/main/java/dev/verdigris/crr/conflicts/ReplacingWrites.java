package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKey.Resolution;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.model.PackedKey;
import java.util.List;

/// Finds the values that have won a listed conflict under `ON CONFLICT REPLACE`, by being written last.
public final class ReplacingWrites {
  private ReplacingWrites() {}

  /// Receives one cell.
  @FunctionalInterface
  public interface Visitor {
    void visit(ReplicatedTable table, PackedKey key, int column);
  }

  /// Visits one cell of the winner's unique key, for each such conflict.
  public static void forEach(EngineSql sql, Tables tables, Visitor visitor) {
    var conflicts = new Conflicts(sql, tables);
    if (conflicts.isEmpty()) {
      return;
    }
    for (ReplicatedTable table : tables.present()) {
      List<Conflict> listed = conflicts.ofTable(Kind.UNIQUE, table.name());
      for (UniqueKey unique :
          listed.isEmpty() ? List.<UniqueKey>of() : UniqueKeys.of(sql, table.name())) {
        if (unique.resolution() == Resolution.LATEST) {
          int column = table.columns().indexOf(unique.placeholderColumn());
          listed.stream()
              .filter(each ->
                  each.columns().equals(Conflicts.columns(unique.columns()))
                      && !each.other().equals(each.row()))
              .map(each -> each.other().key())
              .distinct()
              .forEach(key -> visitor.visit(table, key, column));
        }
      }
    }
  }
}
