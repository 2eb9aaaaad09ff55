package dev.verdigris.crr.check;

import dev.verdigris.crr.conflicts.CheckedRows;
import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.model.PackedKey;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Checks that exactly the rows that violate a `CHECK` constraint are listed as conflicts.
final class CheckConstraintCheck {
  private final EngineSql sql;
  private final Findings findings;

  CheckConstraintCheck(EngineSql sql, Findings findings) {
    this.sql = sql;
    this.findings = findings;
  }

  /// @param readable the tables that passed the schema check
  void check(Tables tables, List<ReplicatedTable> readable) {
    var conflicts = new Conflicts(sql, tables);
    for (ReplicatedTable table : readable) {
      if (table.isPresent()) {
        check(table, keys(conflicts, Kind.CHECK, table), keys(conflicts, Kind.UNIQUE, table));
      }
    }
  }

  private static Set<PackedKey> keys(Conflicts conflicts, Kind kind, ReplicatedTable table) {
    return conflicts.ofTable(kind, table.name()).stream()
        .map(conflict -> conflict.row().key())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// @param exempt the rows that show a placeholder
  private void check(ReplicatedTable table, Set<PackedKey> listed, Set<PackedKey> exempt) {
    var rows = new CheckedRows(sql, table);
    rows.forEachSuspect(key -> {
      if (!listed.contains(key) && !exempt.contains(key) && !rows.violations(key).isEmpty()) {
        add(table, key, "the row violates a CHECK constraint but is not listed as a conflict");
      }
    });
    for (PackedKey key : listed) {
      if (rows.violations(key).isEmpty()) {
        add(table, key, "the row is listed as a conflict but violates no CHECK constraint");
      }
    }
  }

  private void add(ReplicatedTable table, PackedKey key, String problem) {
    findings.addForRow(Finding.Part.ROW, table.name(), Keys.values(key), problem);
  }
}
