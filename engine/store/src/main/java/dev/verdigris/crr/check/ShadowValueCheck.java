package dev.verdigris.crr.check;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.model.InvariantViolation;
import dev.verdigris.model.MalformedMessage;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import java.util.List;
import java.util.Objects;

/// Whether the attic keeps values of cells that have clocks, and of no others: what is left there
/// would be taken for what was written.
final class ShadowValueCheck {
  private final EngineSql sql;
  private final Findings findings;
  private final ClockRow clock = new ClockRow();
  private final boolean haveConflicts;
  private boolean isRead;

  ShadowValueCheck(EngineSql sql, Findings findings, boolean haveConflicts) {
    this.sql = sql;
    this.findings = findings;
    this.haveConflicts = haveConflicts;
  }

  void check(List<ReplicatedTable> tables) {
    for (ReplicatedTable table : tables) {
      String selectClock = new TableSql(table).selectClock();
      Statement row = sql.get("SELECT key, col FROM __vg_attic WHERE tbl = ?1 ORDER BY key, col");
      row.bindLong(1, table.id());
      PackedKey before = null;
      while (row.step()) {
        var key = new PackedKey(Objects.requireNonNull(row.columnBlob(0)));
        if (!key.equals(before)) {
          read(table, selectClock, key);
          before = key;
        }
        if (isRead) {
          check(table, key, row.columnLong(1));
        }
      }
      row.reset();
    }
  }

  private void check(ReplicatedTable table, PackedKey key, long column) {
    boolean isKnown = column >= 0 && column < table.columns().size();
    if (isKnown && !clock.cells().isPresent((int) column) && waits(table, key)) {
      return; // for a value that is a default
    }
    if (!isKnown || !clock.cells().isPresent((int) column)) {
      findings.ofRow(
          Finding.Part.ROW,
          table.name(),
          Keys.values(key),
          "the attic has a " + "value of column number " + column + ", which nobody has written");
    } else if (table.hasColumn((int) column) && !table.isAltered((int) column)) {
      findings.ofRow(
          Finding.Part.ROW,
          table.name(),
          Keys.values(key),
          "the attic has a "
              + "value of column "
              + Names.quoted(table.columns().get((int) column))
              + ", which is not looked for there");
    }
  }

  private boolean waits(ReplicatedTable table, PackedKey key) {
    if (!haveConflicts) {
      return false;
    }
    Statement row =
        sql.get(
            "SELECT 1 FROM "
                + Names.CONFLICTS
                + " WHERE kind = 'unique' "
                + "AND table_name = ?1 AND pk = ?2");
    boolean waits = row.bindText(1, table.name()).bindBlob(2, key.bytes()).step();
    row.reset();
    return waits;
  }

  /// Reads the clock of a row, unless it is damaged, which [ClockCheck] has found.
  private void read(ReplicatedTable table, String selectClock, PackedKey key) {
    isRead = false;
    if (!isKey(table, key)) {
      findings.ofTable(
          Finding.Part.ROW,
          table.name(),
          "the attic has values of a row whose key is none: " + key);
      return;
    }
    Statement row = KeyBinder.bind(sql.get(selectClock), key);
    try {
      if (row.step()) {
        clock.read(table, row, 0);
        isRead = true;
      } else {
        findings.ofRow(
            Finding.Part.ROW,
            table.name(),
            Keys.values(key),
            "the attic has values of the row, which has no clock");
      }
    } catch (InvariantViolation | IllegalArgumentException | IndexOutOfBoundsException e) {
      isRead = false;
    } finally {
      row.reset();
    }
  }

  private static boolean isKey(ReplicatedTable table, PackedKey key) {
    try {
      key.requireWellFormed();
      return key.valueCount() == table.keys().size();
    } catch (MalformedMessage e) {
      return false;
    }
  }
}
