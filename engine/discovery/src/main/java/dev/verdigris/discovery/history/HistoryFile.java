package dev.verdigris.discovery.history;

import dev.verdigris.discovery.history.HistoryEntry.Changes;
import dev.verdigris.discovery.history.HistoryEntry.Gap;
import dev.verdigris.discovery.history.InstanceChange.State;
import dev.verdigris.discovery.history.InstanceChange.Subject;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.sqlite.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Stores the history in a SQLite database of its own. It summarizes the changes of an instance that
/// flaps, and assigns similar changes to one event. Confined to one platform thread.
public final class HistoryFile implements AutoCloseable {
  /// An instance flaps once it has this many entries within [#FLAP_WINDOW].
  private static final int FLAP_ENTRIES = 10;

  private static final Duration FLAP_WINDOW = Duration.ofHours(1);

  /// A state that lasts this long is never hidden in a summary.
  private static final Duration STABLE_AFTER = Duration.ofMinutes(5);

  /// Similar changes belong to an event for this long after its first change.
  private static final Duration EVENT_WINDOW = Duration.ofSeconds(10);

  private static final Pattern CHECK_NAME = Pattern.compile("check .* is ");
  private static final int ENTRIES_PER_TRIM = 256;

  /// A gap has the empty service. The only row of `period` has the times that the entries cover.
  private static final String SCHEMA =
      """
      CREATE TABLE IF NOT EXISTS entries (
        number INTEGER PRIMARY KEY, since INTEGER NOT NULL, time INTEGER NOT NULL, reason TEXT NOT NULL,
        service TEXT NOT NULL COLLATE NOCASE, node TEXT COLLATE NOCASE, id TEXT, datacenter TEXT,
        address TEXT, old_state TEXT, new_state TEXT, evidence TEXT, detail TEXT,
        event INTEGER, count INTEGER);
      CREATE INDEX IF NOT EXISTS entries_by_instance ON entries (service, node, id, datacenter);
      CREATE TABLE IF NOT EXISTS period (begins INTEGER NOT NULL, ends INTEGER NOT NULL, is_stopped INTEGER NOT NULL);
      """;

  private record Cause(String change, String reason) {}

  /// @param number that of its first entry
  private record OpenEvent(long number, long atMillis) {}

  /// The last entry of an instance.
  private record Latest(
      long number, long sinceMillis, long count, State before, boolean isFlapping) {}

  private final Connection connection;
  private final Map<Cause, OpenEvent> events = new HashMap<>();
  private long lastNumber;

  /// No summary or event extends across this entry.
  private long lastGapNumber;

  /// Takes over a connection, unless it throws.
  public HistoryFile(Connection connection) {
    this.connection = connection;
    connection.set(Setting.STABLE_PLANS, true);
    connection.exec(SCHEMA);
    lastNumber = number("SELECT max(number) FROM entries");
    lastGapNumber = lastNumber;
  }

  /// Runs the methods that write in one transaction.
  public void transact(Runnable writes) {
    connection.exec("BEGIN IMMEDIATE");
    try {
      writes.run();
      connection.exec("COMMIT");
    } finally {
      if (connection.inTransaction()) {
        connection.exec("ROLLBACK");
      }
    }
  }

  /// Begins a run of the node, with a gap since the previous one.
  public void resume(long atMillis) {
    if (number("SELECT count(*) FROM period") == 0) {
      update("INSERT INTO period VALUES (?1, ?1, 0)", atMillis);
    } else {
      add(
          new Gap(
              Math.min(atMillis, number("SELECT ends FROM period")),
              atMillis,
              number("SELECT is_stopped FROM period") == 1
                  ? "this node was not running: it was shut down"
                  : "this node was not running: it crashed, was killed, or could not record its"
                      + " shutdown; it may have run for the first 30 s of this gap"));
    }
  }

  /// Records that the history is complete until now.
  public void extend(long nowMillis, boolean isStopping) {
    try (Statement update =
        connection.cached(
            "UPDATE period SET ends = ?1, begins = min(begins, ?1), is_stopped = ?2")) {
      update.bindLong(1, nowMillis).bindLong(2, isStopping ? 1 : 0).run();
    }
    events.values().removeIf(each -> !isWithin(EVENT_WINDOW, each.atMillis, nowMillis));
  }

  public void add(Gap gap) {
    lastGapNumber = ++lastNumber;
    try (Statement insert =
        connection.cached(
            "INSERT INTO entries (number, since, time, reason, service) VALUES (?, ?, ?, ?, '')")) {
      insert
          .bindLong(1, lastNumber)
          .bindLong(2, gap.sinceMillis())
          .bindLong(3, gap.untilMillis())
          .bindText(4, gap.reason())
          .run();
    }
  }

  public void add(InstanceChange change) {
    Latest latest = latest(change);
    long number = ++lastNumber;
    try (Statement insert =
        connection.cached(
            "INSERT INTO entries VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)")) {
      if (latest != null && latest.isFlapping) {
        update("DELETE FROM entries WHERE number = ?", latest.number);
        insert.bindLong(2, latest.sinceMillis).bindText(10, latest.before.name());
        insert.bindLong(14, number).bindLong(15, latest.count + 1);
      } else {
        long event = eventOf(change, number, latest == null ? lastGapNumber : latest.number);
        insert.bindLong(2, change.atMillis()).bindText(10, change.before().name());
        insert.bindLong(14, event).bindLong(15, 1);
      }
      insert.bindLong(1, number).bindLong(3, change.atMillis()).bindText(4, change.reason());
      bind(insert, 5, change.subject());
      insert.bindText(9, change.address()).bindText(11, change.after().name());
      insert.bindText(12, change.evidence()).bindText(13, change.detail()).run();
    }
  }

  private @Nullable Latest latest(InstanceChange change) {
    try (Statement rows =
        connection.cached(
            """
            SELECT time, number, since, count, old_state FROM entries
            WHERE service = ? AND node = ? AND id = ? AND datacenter = ? AND number > ? ORDER BY number DESC
            """)) {
      bind(rows, 1, change.subject());
      if (!rows.bindLong(5, lastGapNumber).step()) {
        return null;
      }
      boolean isRecent = isWithin(STABLE_AFTER, rows.columnLong(0), change.atMillis());
      long number = rows.columnLong(1);
      long since = rows.columnLong(2);
      long count = rows.columnLong(3);
      State before = State.valueOf(rows.requireText(4));
      int entries = 1;
      while (isRecent
          && entries < FLAP_ENTRIES
          && rows.step()
          && isWithin(FLAP_WINDOW, rows.columnLong(0), change.atMillis())) {
        entries++;
      }
      return new Latest(
          number, since, count, before, isRecent && (count > 1 || entries == FLAP_ENTRIES));
    }
  }

  /// @param predecessor an entry that must remain in front of the event
  private long eventOf(InstanceChange change, long number, long predecessor) {
    var cause = new Cause(change.label(), CHECK_NAME.matcher(change.reason()).replaceFirst(""));
    OpenEvent event = events.get(cause);
    if (event == null
        || event.number <= predecessor
        || !isWithin(EVENT_WINDOW, event.atMillis, change.atMillis())) {
      event = new OpenEvent(number, change.atMillis());
      events.put(cause, event);
    }
    return event.number;
  }

  /// Deletes the oldest entries until the others fit.
  public void trim(long bytesMax) {
    long pagesMax = bytesMax / number("PRAGMA page_size");
    while (number("PRAGMA page_count") - number("PRAGMA freelist_count") > pagesMax) {
      long first = number("SELECT min(number) FROM entries");
      if (first == 0) {
        return;
      }
      update(
          "UPDATE period SET begins = (SELECT max(time) FROM entries WHERE number < ?)",
          first + ENTRIES_PER_TRIM);
      update("DELETE FROM entries WHERE number < ?", first + ENTRIES_PER_TRIM);
    }
  }

  /// Deletes the entries before a time, and shrinks the file. This reads all entries.
  public void expire(long beforeMillis) {
    update("DELETE FROM entries WHERE time < ?", beforeMillis);
    update("UPDATE period SET begins = max(begins, ?)", beforeMillis);
    connection.exec("PRAGMA incremental_vacuum");
  }

  public HistoryPage read(HistoryQuery query, Predicate<Subject> isVisible) {
    // The subquery sorts the numbers from the index, and not the whole rows.
    String ofService =
        query.service().isEmpty()
            ? "?5 = ''"
            : "number IN (SELECT number FROM entries WHERE service IN (?5, ''))";
    long begins = number("SELECT begins FROM period");
    var entries = new ArrayList<HistoryEntry>();
    try (Statement rows =
        connection.cached(
            "SELECT * FROM entries WHERE number <= ?1 AND time >= ?2 AND since <= ?3"
                + " AND (?4 = '' OR node = ?4 OR service = '') AND "
                + ofService
                + " ORDER BY number DESC")) {
      rows.bindLong(1, query.cursor() == 0 ? Long.MAX_VALUE : query.cursor());
      rows.bindLong(2, query.sinceMillis()).bindLong(3, query.untilMillis());
      rows.bindText(4, query.node()).bindText(5, query.service());
      while (rows.step()) {
        HistoryEntry entry = decode(rows);
        if (!(entry instanceof Changes changes) || isVisible.test(changes.last().subject())) {
          if (entries.size() == query.limit()) {
            return new HistoryPage(entries, begins, rows.columnLong(0));
          }
          entries.add(entry);
        }
      }
    }
    return new HistoryPage(entries, begins, 0);
  }

  private static HistoryEntry decode(Statement row) {
    String service = row.requireText(4);
    if (service.isEmpty()) {
      return new Gap(row.columnLong(1), row.columnLong(2), row.requireText(3));
    }
    var change =
        new InstanceChange(
            row.columnLong(2),
            new Subject(service, row.requireText(5), row.requireText(6), row.requireText(7)),
            row.requireText(8),
            State.valueOf(row.requireText(9)),
            State.valueOf(row.requireText(10)),
            row.requireText(11),
            row.requireText(3),
            row.requireText(12));
    return new Changes(row.columnLong(13), row.columnLong(1), row.columnLong(14), change);
  }

  private static void bind(Statement statement, int first, Subject subject) {
    statement.bindText(first, subject.service()).bindText(first + 1, subject.node());
    statement.bindText(first + 2, subject.id()).bindText(first + 3, subject.datacenter());
  }

  /// Returns false if the clock has been set back.
  private static boolean isWithin(Duration window, long earlierMillis, long laterMillis) {
    return laterMillis >= earlierMillis && laterMillis - earlierMillis < window.toMillis();
  }

  /// Returns 0 for no row or NULL.
  private long number(String sql) {
    try (Statement row = connection.cached(sql)) {
      return row.step() ? row.columnLong(0) : 0;
    }
  }

  private void update(String sql, long parameter) {
    try (Statement statement = connection.cached(sql)) {
      statement.bindLong(1, parameter).run();
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
