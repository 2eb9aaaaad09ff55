package dev.verdigris.crr.check;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.RangeSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.crr.verify.ShownValues;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import java.util.List;

/// Checks that shadow storage has values only for cells with clocks. A leftover value would be
/// mistaken for the written one.
final class ShadowValueCheck {
  private final EngineSql sql;
  private final Findings findings;
  private final ClockRow clock = new ClockRow();
  private final boolean haveConflicts;
  private boolean hasClock;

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
      var shown = new ShownValues(sql, table);
      PackedKey previous = null;
      while (row.step()) {
        var key = new PackedKey(row.requireBlob(0));
        if (!key.equals(previous)) {
          readClock(table, selectClock, key);
          if (hasClock && table.hasAltered()) {
            checkShownValues(table, shown, key);
          }
          previous = key;
        }
        if (hasClock) {
          check(table, key, row.columnLong(1));
        }
      }
      row.reset();
    }
  }

  private void check(ReplicatedTable table, PackedKey key, long column) {
    if (column == HiddenRows.MARK && clock.isAlive()) {
      return;
    }
    boolean isKnown = column >= 0 && column < table.columns().size();
    if (isKnown && !clock.cells().isPresent((int) column) && hasUniqueConflict(table, key)) {
      return; // the conflicting value is the column's default
    }
    if (!isKnown || !clock.cells().isPresent((int) column)) {
      findings.addForRow(
          Finding.Part.ROW,
          table.name(),
          Keys.values(key),
          "shadow storage has a value for column ID " + column + ", which was never written");
    } else if (table.hasColumn((int) column) && !table.isAltered((int) column)) {
      findings.addForRow(
          Finding.Part.ROW,
          table.name(),
          Keys.values(key),
          "shadow storage has a value for column "
              + Names.quoted(table.columns().get((int) column))
              + ", which does not use shadow storage");
    }
  }

  private void checkShownValues(ReplicatedTable table, ShownValues shown, PackedKey key) {
    Statement row = KeyBinder.bind(sql.get(new RangeSql(table).selectKey()), key);
    String column = row.step() ? shown.findAltered(row) : null;
    row.reset();
    if (column != null) {
      findings.addForRow(
          Finding.Part.ROW,
          table.name(),
          Keys.values(key),
          "column "
              + Names.quoted(column)
              + " shows neither the written value nor a placeholder for it");
    }
  }

  private boolean hasUniqueConflict(ReplicatedTable table, PackedKey key) {
    String query =
        "SELECT 1 FROM "
            + Names.CONFLICTS
            + " WHERE kind = 'unique' AND table_name = ?1 AND pk = ?2";
    return haveConflicts && sql.query(query, table.name(), key.bytes()).exist();
  }

  /// Reads a row's clock. A corrupt clock is skipped, because [ClockCheck] reports it.
  private void readClock(ReplicatedTable table, String selectClock, PackedKey key) {
    hasClock = false;
    if (!isValidKey(table, key)) {
      findings.addForTable(
          Finding.Part.ROW, table.name(), "shadow storage has values for a malformed key: " + key);
      return;
    }
    Statement row = KeyBinder.bind(sql.get(selectClock), key);
    try {
      hasClock = clock.load(table, row);
      if (!hasClock) {
        findings.addForRow(
            Finding.Part.ROW,
            table.name(),
            Keys.values(key),
            "shadow storage has values for a row that has no clock");
      }
    } catch (InvariantViolationError | IllegalArgumentException | IndexOutOfBoundsException e) {
      hasClock = false;
    }
  }

  private static boolean isValidKey(ReplicatedTable table, PackedKey key) {
    try {
      key.requireWellFormed();
      return key.valueCount() == table.keys().size();
    } catch (MalformedMessageException e) {
      return false;
    }
  }
}
