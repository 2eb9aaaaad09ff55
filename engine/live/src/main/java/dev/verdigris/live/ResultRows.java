package dev.verdigris.live;

import dev.verdigris.sqlite.PreparedStatements;
import dev.verdigris.sqlite.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements with which the [ResultWriter] reads and writes rows and their changes. It owns
/// the transaction.
final class ResultRows {
  private static final MultiRowInsert INSERT_ROWS = new MultiRowInsert("row", 4);
  private static final MultiRowInsert INSERT_CHANGES = new MultiRowInsert("change", 5);

  private final PreparedStatements sql;

  ResultRows(PreparedStatements sql) {
    this.sql = sql;
  }

  void apply(long query, RowChange change) {
    switch (change.type()) {
      case INSERT -> insert(query, List.of(change));
      case UPDATE ->
          sql.get("UPDATE row SET cells = ?3 WHERE query = ?1 AND id = ?2")
              .bindLong(1, query)
              .bindLong(2, change.row())
              .bindBlob(3, change.cells())
              .run();
      case DELETE ->
          sql.get("DELETE FROM row WHERE query = ?1 AND id = ?2")
              .bindLong(1, query)
              .bindLong(2, change.row())
              .run();
    }
  }

  void insert(long query, List<RowChange> inserted) {
    INSERT_ROWS.run(
        sql,
        inserted.size(),
        (insert, first, index) -> {
          RowChange change = inserted.get(index);
          insert
              .bindLong(first, query)
              .bindLong(first + 1, change.row())
              .bindLong(first + 2, change.key())
              .bindBlob(first + 3, change.cells());
        });
  }

  /// Adds changes with consecutive IDs to the history.
  void addToHistory(long query, long firstId, List<RowChange> changes) {
    INSERT_CHANGES.run(
        sql,
        changes.size(),
        (insert, first, index) -> {
          RowChange change = changes.get(index);
          insert
              .bindLong(first, query)
              .bindLong(first + 1, firstId + index)
              .bindLong(first + 2, change.type().number())
              .bindLong(first + 3, change.row())
              .bindBlob(first + 4, change.cells());
        });
  }

  /// Returns the cells of a row, or null if the row does not exist.
  byte @Nullable [] cells(long query, long row) {
    Statement found = sql.get("SELECT cells FROM row WHERE query = ?1 AND id = ?2");
    found.bindLong(1, query).bindLong(2, row);
    try {
      return found.step() ? found.columnBlob(0) : null;
    } finally {
      found.reset();
    }
  }

  /// Returns the ID of a row with this key and these cells, or 0 if there is none.
  long find(long query, long key, byte[] cells) {
    Statement found =
        sql.get(
            "SELECT id FROM row INDEXED BY row_key WHERE query = ?1 "
                + "AND key = ?2 AND cells = ?3 ORDER BY id LIMIT 1");
    found.bindLong(1, query).bindLong(2, key).bindBlob(3, cells);
    try {
      return found.step() ? found.columnLong(0) : 0;
    } finally {
      found.reset();
    }
  }

  /// Returns the ID of the row with this key, or 0 unless there is exactly one. Reads only the index.
  long findUnique(long query, long key) {
    Statement found =
        sql.get("SELECT id FROM row INDEXED BY row_key WHERE query = ?1 AND key = ?2");
    found.bindLong(1, query).bindLong(2, key);
    try {
      long row = found.step() ? found.columnLong(0) : 0;
      return row == 0 || found.step() ? 0 : row;
    } finally {
      found.reset();
    }
  }
}
