package dev.verdigris.live;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/// Reads results and changes back, for streams that begin or are behind. One thread's.
final class StoredResults implements WorkerPool.Tools {
  private final Path directory;
  private final AtomicLong bytesInFiles;
  private final Connection connection;
  private final EngineSql sql;

  /// @param bytesInFiles see [ResultStreamBuffer]
  StoredResults(Path directory, AtomicLong bytesInFiles) {
    this.directory = directory;
    this.bytesInFiles = bytesInFiles;
    this.connection = ResultTables.reader(directory);
    this.sql = new EngineSql(connection);
  }

  /// Changes as lines.
  ///
  /// @param last the id of the last of them
  /// @param isAll whether there are no more
  record Changes(byte[] lines, long last, boolean isAll) {}

  /// The changes after one, as many as are given at once.
  ///
  /// @throws Gone if the next one is not there any more
  Changes changes(long query, long after) {
    Statement rows =
        sql.get(
            "SELECT id, type, row, cells FROM change "
                + "WHERE query = ?1 AND id > ?2 ORDER BY id");
    rows.bindLong(1, query).bindLong(2, after);
    var json = new JsonBytes();
    long last = after;
    try {
      boolean more = rows.step();
      while (more && json.length() < EventStream.BYTES_AT_ONCE) {
        long id = rows.columnLong(0);
        if (id != last + 1) {
          throw new Gone(id);
        }
        Lines.change(
            json, Lines.Change.of(rows.columnLong(1)), rows.columnLong(2), cells(rows, 3), id);
        last = id;
        more = rows.step();
      }
      return new Changes(json.toByteArray(), last, !more);
    } finally {
      rows.reset();
    }
  }

  /// Changes that a client asks for are removed already.
  static final class Gone extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// @param oldest the first that is still there
    Gone(long oldest) {
      super(
          "subscription already deleted older changes, min change id: " + oldest,
          null,
          false,
          false);
    }
  }

  /// All rows of a query, as they are now: the columns, the rows, and their end.
  ///
  /// Read to the end before anything is given, so that no client keeps a snapshot open.
  ResultStreamBuffer rows(LiveQuery query) {
    long started = System.nanoTime();
    var out = new ResultStreamBuffer(directory, bytesInFiles);
    sql.control("BEGIN");
    try {
      long last = lastChange(query.number());
      Statement rows = sql.get("SELECT id, cells FROM row WHERE query = ?1 ORDER BY id");
      rows.bindLong(1, query.number());
      var json = new JsonBytes().raw(query.columns());
      try {
        while (rows.step()) {
          Lines.row(json, rows.columnLong(0), cells(rows, 1));
          if (json.length() >= EventStream.BYTES_AT_ONCE) {
            out.add(json.toByteArray());
            json.clear();
          }
        }
      } finally {
        rows.reset();
      }
      Lines.endOfRows(json, System.nanoTime() - started, last);
      out.end(json.toByteArray(), last);
      return out;
    } catch (Throwable e) {
      out.close();
      throw e;
    } finally {
      sql.control("COMMIT");
    }
  }

  private long lastChange(long query) {
    Statement row =
        sql.get(
            "SELECT max(last_change, ifnull((SELECT max(id) FROM change "
                + "WHERE query = ?1), 0)) FROM query WHERE id = ?1");
    row.bindLong(1, query);
    try {
      return row.step() ? row.columnLong(0) : 0;
    } finally {
      row.reset();
    }
  }

  /// Takes the rows of a result.
  @FunctionalInterface
  interface Row {
    void take(long row, long key, byte[] cells);
  }

  /// Shows all rows of a query in the order of their ids.
  void forEach(long query, Row visitor) {
    Statement rows = sql.get("SELECT id, key, cells FROM row WHERE query = ?1 ORDER BY id");
    rows.bindLong(1, query);
    try {
      while (rows.step()) {
        visitor.take(rows.columnLong(0), rows.columnLong(1), cells(rows, 2));
      }
    } finally {
      rows.reset();
    }
  }

  private static byte[] cells(Statement rows, int column) {
    return Objects.requireNonNull(rows.columnBlob(column));
  }

  @Override
  public void close() {
    sql.close();
    connection.close();
  }
}
