package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.PreparedStatements;
import dev.verdigris.sqlite.Statement;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Reads stored results and changes for streams that are starting or lagging. Confined to one
/// thread.
final class ResultReader implements WorkerPool.Resources {
  private final Path directory;
  private final AtomicLong bytesInFiles;
  private final Connection connection;
  private final PreparedStatements sql;

  /// @param bytesInFiles see [ResultStreamBuffer]
  ResultReader(Path directory, AtomicLong bytesInFiles) {
    this.directory = directory;
    this.bytesInFiles = bytesInFiles;
    this.connection = ResultTables.reader(directory);
    this.sql = new PreparedStatements(connection);
  }

  /// A batch of changes, serialized as lines.
  ///
  /// @param last the ID of the last change in the batch
  /// @param isLast whether no more changes are stored
  record Changes(byte[] lines, long last, boolean isLast) {}

  /// Returns a batch of the changes that follow `after`, at most up to `until`.
  ///
  /// @throws ChangesExpiredException if the next change has been deleted
  Changes changes(LiveQuery query, long after, long until) {
    Statement rows =
        sql.get(
            "SELECT id, type, row, cells FROM change "
                + "WHERE query = ?1 AND id > ?2 ORDER BY id");
    rows.bindLong(1, query.number()).bindLong(2, after);
    var json = new JsonBytes();
    long last = after;
    try {
      boolean more = rows.step();
      while (more && last < until && json.length() < EventStream.BATCH_BYTES) {
        long id = rows.columnLong(0);
        if (id != last + 1) {
          throw new ChangesExpiredException(id);
        }
        EventJson.change(
            json,
            query,
            EventJson.ChangeType.of(rows.columnLong(1)),
            rows.columnLong(2),
            cells(rows, 3),
            id);
        last = id;
        more = rows.step();
      }
      return new Changes(json.toByteArray(), last, !more);
    } finally {
      rows.reset();
    }
  }

  /// Thrown when the changes that a client requests have already been deleted.
  static final class ChangesExpiredException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// @param oldest the ID of the oldest retained change
    ChangesExpiredException(long oldest) {
      super(
          "subscription already deleted older changes, min change id: " + oldest,
          null,
          false,
          false);
    }
  }

  /// Returns the current result of a query: the columns, the rows and the end marker.
  ///
  /// The result is read completely before it is returned, so that a slow client cannot hold a
  /// snapshot open.
  ///
  /// @return null if the rows [lag behind the changes][ResultWriter#commitChanges]
  @Nullable ResultStreamBuffer rows(LiveQuery query) {
    long started = System.nanoTime();
    var out = new ResultStreamBuffer(directory, bytesInFiles);
    sql.control("BEGIN");
    try {
      if (isIncomplete(query.number())) {
        return null;
      }
      long last = lastChange(query.number());
      Statement rows =
          sql.get(
              "SELECT id, cells FROM row WHERE query = ?1 ORDER BY "
                  + (isOrdered(query.number()) ? "substr(cells, instr(cells, x'00')), id" : "id"));
      rows.bindLong(1, query.number());
      var json = new JsonBytes().raw(query.columns());
      try {
        while (rows.step()) {
          EventJson.row(json, query, rows.columnLong(0), cells(rows, 1));
          if (json.length() >= EventStream.BATCH_BYTES) {
            out.add(json.toByteArray());
            json.clear();
          }
        }
      } finally {
        rows.reset();
      }
      EventJson.endOfRows(json, System.nanoTime() - started, last);
      out.end(json.toByteArray(), last);
      return out;
    } catch (Throwable e) {
      out.close();
      throw e;
    } finally {
      sql.control("COMMIT");
    }
  }

  private boolean isIncomplete(long query) {
    Statement row = sql.get("SELECT 1 FROM query WHERE id = ?1 AND NOT complete");
    try {
      return row.bindLong(1, query).step();
    } finally {
      row.reset();
    }
  }

  private boolean isOrdered(long query) {
    Statement first = sql.get("SELECT cells FROM row WHERE query = ?1 LIMIT 1");
    try {
      return first.bindLong(1, query).step() && SortKeys.hasKey(cells(first, 0));
    } finally {
      first.reset();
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

  /// Receives the rows of a result.
  @FunctionalInterface
  interface RowVisitor {
    void visit(long row, long key, byte[] cells);
  }

  /// Visits all rows of a query in ID order.
  void forEach(long query, RowVisitor visitor) {
    Statement rows = sql.get("SELECT id, key, cells FROM row WHERE query = ?1 ORDER BY id");
    rows.bindLong(1, query);
    try {
      while (rows.step()) {
        visitor.visit(rows.columnLong(0), rows.columnLong(1), cells(rows, 2));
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
