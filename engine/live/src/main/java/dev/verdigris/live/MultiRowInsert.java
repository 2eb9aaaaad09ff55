package dev.verdigris.live;

import dev.verdigris.sqlite.PreparedStatements;
import dev.verdigris.sqlite.Statement;
import java.util.Collections;

/// Inserts several rows per statement. SQLite then keeps its cursors open between the rows, which
/// halves the cost of appending to a table.
final class MultiRowInsert {
  private static final int ROWS = 32;

  /// Binds the values of one row.
  @FunctionalInterface
  interface Binder {
    /// @param first the parameter of the row's first column
    /// @param row counted from 0
    void bind(Statement insert, int first, int row);
  }

  private final int columns;
  private final String oneRow;
  private final String severalRows;

  MultiRowInsert(String table, int columns) {
    this.columns = columns;
    String values = "(" + String.join(",", Collections.nCopies(columns, "?")) + ")";
    // OR FAIL needs no statement journal. After an error, the whole transaction is abandoned.
    this.oneRow = "INSERT OR FAIL INTO " + table + " VALUES " + values;
    this.severalRows = oneRow + ("," + values).repeat(ROWS - 1);
  }

  void run(PreparedStatements sql, int rows, Binder binder) {
    int next = 0;
    while (next < rows) {
      int count = rows - next >= ROWS ? ROWS : 1;
      Statement insert = sql.get(count == ROWS ? severalRows : oneRow);
      for (int i = 0; i < count; i++) {
        binder.bind(insert, i * columns + 1, next++);
      }
      insert.run();
    }
  }
}
