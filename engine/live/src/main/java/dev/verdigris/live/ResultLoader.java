package dev.verdigris.live;

import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/// Recovers the stored results at startup, and lists their queries.
final class ResultLoader {
  private final ResultWriter results;

  ResultLoader(ResultWriter results) {
    this.results = results;
  }

  /// A query as it is loaded at startup.
  record StoredQuery(
      long number,
      UUID id,
      String sql,
      byte[] columns,
      long lastChange,
      long lastRow,
      long rows,
      long historyBytes) {}

  /// Commits the changes that a crash has left in the journal, and loads the complete queries. The
  /// rows of incomplete ones are left for cleanup.
  List<StoredQuery> load() {
    finishDeletes();
    results.journalEntries().forEach(this::replay);
    results.write("DELETE FROM query WHERE NOT complete").run();
    results.write("DELETE FROM subscription WHERE query NOT IN (SELECT id FROM query)").run();
    results.commit();
    Statement row =
        results.stage(
            """
            SELECT id, uuid, sql, columns,
                max(last_change,
                    ifnull((SELECT max(c.id) FROM change c WHERE c.query = q.id), 0)),
                max(last_row, ifnull((SELECT max(r.id) FROM row r WHERE r.query = q.id), 0),
                    ifnull((SELECT max(c.row) FROM change c WHERE c.query = q.id), 0)),
                (SELECT count(*) FROM row r WHERE r.query = q.id)
            FROM query q WHERE complete ORDER BY id\
            """);
    var found = new ArrayList<StoredQuery>();
    while (row.step()) {
      found.add(
          new StoredQuery(
              row.columnLong(0),
              UUID.fromString(text(row, 1)),
              text(row, 2),
              Objects.requireNonNull(row.columnBlob(3)),
              row.columnLong(4),
              row.columnLong(5),
              row.columnLong(6),
              historyBytes(row.columnLong(0))));
    }
    row.reset();
    return found;
  }

  /// Deletes the rows that [ResultWriter#commitChanges] has left. Until the journal is replayed,
  /// no other incomplete query has changes.
  private void finishDeletes() {
    results
        .write(
            "DELETE FROM row WHERE (query, id) IN (SELECT query, row FROM change "
                + "WHERE type = ?1 AND query IN (SELECT id FROM query WHERE NOT complete))")
        .bindLong(1, EventJson.ChangeType.DELETE.number())
        .run();
    results
        .write(
            "UPDATE query SET complete = 1 WHERE NOT complete "
                + "AND EXISTS (SELECT 1 FROM change c WHERE c.query = query.id)")
        .run();
  }

  /// Applies a journal entry, unless it was committed just before the crash or its query has ended.
  private void replay(ChangeJournal.Entry entry) {
    Statement row =
        results.write(
            "SELECT id, max(last_change, ifnull((SELECT max(c.id) FROM change c "
                + "WHERE c.query = q.id), 0)) FROM query q WHERE uuid = ?1");
    row.bindText(1, entry.query().toString());
    long query;
    long lastChange;
    try {
      if (!row.step()) {
        return;
      }
      query = row.columnLong(0);
      lastChange = row.columnLong(1);
    } finally {
      row.reset();
    }
    if (entry.id() == lastChange + 1) {
      results.replay(query, entry);
    } else if (entry.id() > lastChange) {
      results.drop(query); // Published changes are lost, so their IDs must not be assigned again.
    }
  }

  private long historyBytes(long query) {
    Statement row = results.stage("SELECT length(cells) FROM change WHERE query = ?1");
    row.bindLong(1, query);
    long bytes = 0;
    while (row.step()) {
      bytes += ResultTables.changeBytes(row.columnLong(0));
    }
    row.reset();
    return bytes;
  }

  private static String text(Statement row, int column) {
    return Objects.requireNonNull(row.columnText(column));
  }
}
