package dev.verdigris.crr.check;

import dev.verdigris.crr.references.References;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.model.PackedKey;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/// Checks that every row with a missing parent is listed as a conflict. Otherwise its `ON DELETE`
/// action would never run.
final class ReferenceCheck {
  private final EngineSql sql;
  private final Findings findings;

  ReferenceCheck(EngineSql sql, Findings findings) {
    this.sql = sql;
    this.findings = findings;
  }

  void check(Tables tables) {
    if (!tables.haveConflicts()) {
      return;
    }
    Set<RowKey> listed = new HashSet<>();
    read("reference", listed::add);
    var unlisted = new HashSet<RowKey>();
    new References(sql, tables)
        .forEachOrphan(row -> {
          if (!listed.contains(row)) {
            unlisted.add(row);
          }
        });
    read("unique", unlisted::remove); // its foreign key may hold a placeholder
    unlisted.forEach(row ->
        findings.addForRow(
            Finding.Part.ROW,
            row.table(),
            Keys.values(row.key()),
            "the row references a missing parent but is not listed as a conflict"));
  }

  private void read(String kind, Consumer<RowKey> rows) {
    sql.query("SELECT table_name, pk FROM " + Names.CONFLICTS + " WHERE kind = ?1", kind)
        .forEach(
            row -> rows.accept(new RowKey(row.requireText(0), new PackedKey(row.requireBlob(1)))));
  }
}
