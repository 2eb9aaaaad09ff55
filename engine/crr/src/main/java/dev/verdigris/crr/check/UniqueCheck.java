package dev.verdigris.crr.check;

import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Checks that exactly the rows with placeholder values are listed as conflicts. An unlisted row
/// would never get its value back.
final class UniqueCheck {
  private final EngineSql sql;
  private final Findings findings;

  UniqueCheck(EngineSql sql, Findings findings) {
    this.sql = sql;
    this.findings = findings;
  }

  /// Checks the unique keys of all present tables.
  ///
  /// @param readable the tables that passed the schema check
  void check(Tables tables, List<ReplicatedTable> readable) {
    if (tables.haveConflicts()) {
      for (ReplicatedTable table : readable) {
        if (table.isPresent()) {
          UniqueKeys.of(sql, table.name()).forEach(unique -> check(table, unique));
        }
      }
    }
  }

  private void check(ReplicatedTable table, UniqueKey unique) {
    int column = table.columns().indexOf(unique.placeholderColumn());
    Set<PackedKey> withShadowValue = new HashSet<>();
    Set<PackedKey> withPlaceholder = new HashSet<>();
    Statement cells = sql.get("SELECT key, value FROM __vg_attic WHERE tbl = ?1 AND col = ?2");
    cells.bindLong(1, table.id()).bindLong(2, column);
    while (cells.step()) {
      var key = new PackedKey(cells.requireBlob(0));
      withShadowValue.add(key);
      if (!table.needsShadowStorage(column, SqlValues.read(cells, 1))
          && !HiddenRows.isMarked(sql, table, key)) {
        withPlaceholder.add(key);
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
      var key = new PackedKey(listed.requireBlob(0));
      withPlaceholder.remove(key);
      if (!withShadowValue.contains(key)) {
        findings.addForRow(
            Finding.Part.ROW,
            table.name(),
            Keys.values(key),
            "the row is listed as a conflict on " + columns + " but has no placeholder");
      }
    }
    listed.reset();
    withPlaceholder.stream()
        .sorted()
        .forEach(key ->
            findings.addForRow(
                Finding.Part.ROW,
                table.name(),
                Keys.values(key),
                "the row has a placeholder in " + columns + " but is not listed as a conflict"));
  }
}
