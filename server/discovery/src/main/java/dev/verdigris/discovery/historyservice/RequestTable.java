package dev.verdigris.discovery.historyservice;

import dev.verdigris.access.AuditEvent;
import dev.verdigris.access.AuditEvent.Action;
import dev.verdigris.access.AuditEvent.Target;
import dev.verdigris.discovery.history.HistoryQuery;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Stores the requests of clients in the history's file. Release 0.6.0 ignores this table.
record RequestTable(Connection connection) {

  /// One request is kept for this much of the file's size, so that requests leave most of it to the changes.
  private static final int FILE_BYTES_PER_REQUEST = 2_048;

  private static final String SCHEMA =
      """
      CREATE TABLE IF NOT EXISTS requests (
        number INTEGER PRIMARY KEY, time INTEGER NOT NULL, user TEXT NOT NULL, client TEXT NOT NULL,
        action TEXT NOT NULL, service TEXT NOT NULL COLLATE NOCASE, node TEXT NOT NULL COLLATE NOCASE,
        target TEXT NOT NULL, detail TEXT NOT NULL)
      """;

  /// A request that names no service or no node may concern any, unless it is about keys.
  private static final String SELECT =
      """
      SELECT time, user, client, action, service, node, target, detail FROM requests
      WHERE time BETWEEN ?1 AND ?2 AND (?3 = '' OR service IN (?3, '')) AND (?4 = '' OR node IN (?4, ''))
        AND (action NOT IN ('DELETE_KEYS', 'RECOVER_KEYS') OR ?3 || ?4 = '')
      ORDER BY number DESC
      """;

  /// Keeps the newest requests of each client in turn, so that a busy program displaces only its own.
  private static final String TRIM =
      """
      DELETE FROM requests WHERE number IN (
        SELECT number FROM requests
        ORDER BY row_number() OVER (PARTITION BY user, client, action ORDER BY number DESC), number DESC
        LIMIT -1 OFFSET ?)
      """;

  /// Trimming sorts the table, so it happens only this often while the table fills once.
  private static final int TRIMS_PER_FILL = 8;

  /// Creates the table only now, so that a full disk does not prevent reading an older file.
  void add(List<AuditEvent> events, long fileBytesMax) {
    if (events.isEmpty()) {
      return;
    }
    connection.exec(SCHEMA);
    events.forEach(this::insert);
    long requestsMax = fileBytesMax / FILE_BYTES_PER_REQUEST;
    long step = requestsMax / TRIMS_PER_FILL;
    long last = connection.query("SELECT max(number) FROM requests").number();
    if (last / step != (last - events.size()) / step) {
      try (Statement trim = connection.cached(TRIM)) {
        trim.bindLong(1, requestsMax - step).run();
      }
    }
  }

  private void insert(AuditEvent event) {
    Target target = event.target();
    try (Statement insert =
        connection.cached(
            "INSERT INTO requests (time, user, client, action, service, node, target, detail)"
                + " VALUES (?, ?, ?, ?, ?, ?, ?, ?)")) {
      insert.bindLong(1, event.atMillis()).bindText(2, event.user()).bindText(3, event.client());
      insert.bindText(4, event.action().name()).bindText(5, target.service());
      insert
          .bindText(6, target.node())
          .bindText(7, target.name())
          .bindText(8, event.detail())
          .run();
    }
  }

  void expire(long beforeMillis) {
    if (exists()) {
      try (Statement delete = connection.cached("DELETE FROM requests WHERE time < ?")) {
        delete.bindLong(1, beforeMillis).run();
      }
    }
  }

  /// Returns the newest first, and one more than the query's limit if there are more.
  List<AuditEvent> read(HistoryQuery query, Predicate<AuditEvent> isVisible) {
    var events = new ArrayList<AuditEvent>();
    if (!exists()) {
      return events;
    }
    try (Statement rows = connection.cached(SELECT)) {
      rows.bindLong(1, query.sinceMillis()).bindLong(2, query.untilMillis());
      rows.bindText(3, query.service()).bindText(4, query.node());
      while (events.size() <= query.limit() && rows.step()) {
        decode(rows).filter(isVisible).ifPresent(events::add);
      }
    }
    return events;
  }

  /// Returns nothing for an action of a later release.
  private static Optional<AuditEvent> decode(Statement row) {
    String name = row.requireText(3);
    var target = new Target(row.requireText(4), row.requireText(5), row.requireText(6));
    return Stream.of(Action.values())
        .filter(each -> each.name().equals(name))
        .findAny()
        .map(action ->
            new AuditEvent(
                row.columnLong(0),
                row.requireText(1),
                row.requireText(2),
                action,
                target,
                row.requireText(7)));
  }

  private boolean exists() {
    return !connection
        .query("SELECT name FROM sqlite_schema WHERE name = 'requests'")
        .texts()
        .isEmpty();
  }
}
