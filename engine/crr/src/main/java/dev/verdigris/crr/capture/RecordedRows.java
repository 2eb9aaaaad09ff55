package dev.verdigris.crr.capture;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;

/// Tells which of a local transaction's rows it has deleted, once their clocks are written.
public record RecordedRows(EngineSql sql, Tables tables, TouchedRows touched) {

  /// Receives one row.
  public interface Visitor {
    void visit(String table, PackedKey key, boolean isDeleted);
  }

  /// Visits the rows of a table, which need not exist.
  public void forEach(String name, Visitor visitor) {
    ReplicatedTable table = tables.find(name);
    if (table == null) {
      return;
    }
    for (int row = 0; row < touched.count(); row++) {
      if (touched.table(row) == table.id()) {
        visit(table, row, visitor);
      }
    }
  }

  private void visit(ReplicatedTable table, int row, Visitor visitor) {
    var clock = new ClockRow();
    Statement select = sql.get(new TableSql(table).selectClock());
    if (clock.load(table, KeyBinder.of(select, 1).bind(touched, row))) {
      visitor.visit(table.name(), touched.asRowKeys(tables).get(row).key(), !clock.isAlive());
    }
  }
}
