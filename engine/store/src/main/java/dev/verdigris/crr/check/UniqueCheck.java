package dev.verdigris.crr.check;

import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Whether the rows that show stand-ins are those that the list of conflicts has: a row that is not
/// in it would never get its value back.
final class UniqueCheck {
  private final EngineSql sql;
  private final Findings findings;

  UniqueCheck(EngineSql sql, Findings findings) {
    this.sql = sql;
    this.findings = findings;
  }

  /// @param sound those whose shape is as it should be
  void check(Tables tables, List<ReplicatedTable> sound) {
    if (tables.haveConflicts()) {
      for (ReplicatedTable table : sound) {
        if (table.isPresent()) {
          UniqueKeys.of(sql, table.name()).forEach(unique -> check(table, unique));
        }
      }
    }
  }

  private void check(ReplicatedTable table, UniqueKey unique) {
    int column = table.columns().indexOf(unique.standIn());
    Set<PackedKey> kept = new HashSet<>();
    Set<PackedKey> hidden = new HashSet<>();
    Statement cells = sql.get("SELECT key, value FROM __vg_attic WHERE tbl = ?1 AND col = ?2");
    cells.bindLong(1, table.id()).bindLong(2, column);
    while (cells.step()) {
      var key = new PackedKey(Objects.requireNonNull(cells.columnBlob(0)));
      kept.add(key);
      if (!table.isForAttic(column, SqlValues.read(cells, 1))) {
        hidden.add(key);
      }
    }
    cells.reset();
    String columns = Conflicts.columns(unique.columns());
    Statement listed =
        sql.get(
            "SELECT pk FROM "
                + Names.CONFLICTS
                + " WHERE kind = 'unique' "
                + "AND table_name = ?1 AND columns = ?2");
    listed.bindText(1, table.name()).bindText(2, columns);
    while (listed.step()) {
      var key = new PackedKey(Objects.requireNonNull(listed.columnBlob(0)));
      hidden.remove(key);
      if (!kept.contains(key)) {
        findings.ofRow(
            Finding.Part.ROW,
            table.name(),
            Keys.values(key),
            "the row is listed" + " as waiting for " + columns + ", and shows what was written");
      }
    }
    listed.reset();
    hidden.stream()
        .sorted()
        .forEach(
            key ->
                findings.ofRow(
                    Finding.Part.ROW,
                    table.name(),
                    Keys.values(key),
                    "the row does not show its "
                        + columns
                        + ", and is not listed as waiting for it"));
  }
}
