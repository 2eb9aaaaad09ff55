package dev.verdigris.crr.capture;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.sqlite.Statement;
import java.util.BitSet;

/// Gives a row that replaces a tombstone at least its table's initial causal length.
///
/// A stale node can keep a tombstone whose key was since inserted and deleted again, if that second
/// tombstone was collected. Counting on from the first would lose to another node's copy of the second.
/// The stored triggers do count on, and their text cannot change.
final class Reinsertions {
  /// The lowest causal length that a reinserted row gets anyway.
  private static final long LENGTH_MIN = 3;

  private final EngineSql sql;
  private final Tables tables;

  /// The positions of the touched rows that did not exist before the transaction.
  private final BitSet inserted = new BitSet();

  Reinsertions(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  void begin() {
    inserted.clear();
  }

  void add(int row) {
    inserted.set(row);
  }

  /// Call it after the transaction's clocks are written.
  void raiseLengths(TouchedRows touched, long version) {
    int lastTable = -1;
    Statement update = null;
    for (int row = inserted.nextSetBit(0);
        row >= 0 && row < touched.count();
        row = inserted.nextSetBit(row + 1)) {
      ReplicatedTable table = tables.byId(touched.table(row));
      if (table.initialCausalLength() > LENGTH_MIN) {
        if (update == null || table.id() != lastTable) {
          update = sql.get(new TableSql(table).raiseReinsertedClock());
          lastTable = table.id();
        }
        KeyBinder.of(update, 1).bind(touched, row).bindLong(table.keys().size() + 1, version).run();
      }
    }
  }
}
