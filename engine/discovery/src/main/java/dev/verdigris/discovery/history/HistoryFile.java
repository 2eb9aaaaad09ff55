package dev.verdigris.discovery.history;

import static dev.verdigris.discovery.history.Flapping.isWithin;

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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Stores the history in a SQLite database of its own. It summarizes the changes of an instance that
/// flaps, and assigns similar changes to one event. Confined to one platform thread.
public final class HistoryFile implements AutoCloseable {

  /// Similar changes belong to an event for this long after its first change.
  private static final Duration EVENT_WINDOW = Duration.ofSeconds(10);

  private static final Pattern CHECK_NAME = Pattern.compile("check .* is ");
  private static final int ENTRIES_PER_TRIM = 256;

  /// A gap has the empty service. The only row of `period` has the times that the entries cover.
  ///
  /// Release 0.6.0 inserts by position, so `entries` cannot get another column. In a summary, `detail`
  /// therefore has two further lines for each [Cause] of its interruptions.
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

  private record EventKey(String change, String reason) {}

  /// @param number that of its first entry
  private record OpenEvent(long number, long atMillis) {}

  private final Connection connection;
  private final Map<EventKey, OpenEvent> events = new HashMap<>();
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

  /// Returns the connection, for further tables in the same file.
  public Connection connection() {
    return connection;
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
    SequencedMap<Long, Changes> recent = recentEntries(change.subject());
    long number = ++lastNumber;
    Flapping.Summary summary = Flapping.summarize(change, List.copyOf(recent.values()), number);
    if (summary == null) {
      long event =
          eventOf(change, number, recent.isEmpty() ? lastGapNumber : recent.firstEntry().getKey());
      insert(number, new Changes(event, change.atMillis(), 1, change, List.of()));
    } else {
      recent.keySet().stream()
          .limit(summary.replaced())
          .forEach(each -> update("DELETE FROM entries WHERE number = ?", each));
      insert(number, summary.entry());
    }
  }

  private void insert(long number, Changes entry) {
    InstanceChange change = entry.last();
    var lines = new ArrayList<>(List.of(change.detail()));
    entry.between().forEach(each -> lines.addAll(List.of(each.reason(), each.detail())));
    lines.replaceAll(each -> each.replace('\n', ' '));
    try (Statement insert =
        connection.cached(
            "INSERT INTO entries VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)")) {
      insert.bindLong(1, number).bindLong(2, entry.sinceMillis());
      insert.bindLong(3, change.atMillis()).bindText(4, change.reason());
      bind(insert, 5, change.subject());
      insert.bindText(9, change.address());
      insert.bindText(10, change.before().name()).bindText(11, change.after().name());
      insert.bindText(12, change.evidence()).bindText(13, String.join("\n", lines));
      insert.bindLong(14, entry.event()).bindLong(15, entry.count()).run();
    }
  }

  /// Returns the last entries of an instance by their numbers, the newest first.
  private SequencedMap<Long, Changes> recentEntries(Subject subject) {
    var recent = new LinkedHashMap<Long, Changes>();
    try (Statement rows =
        connection.cached(
            """
            SELECT * FROM entries
            WHERE service = ? AND node = ? AND id = ? AND datacenter = ? AND number > ? ORDER BY number DESC
            """)) {
      bind(rows, 1, subject);
      rows.bindLong(5, lastGapNumber);
      while (recent.size() < Flapping.ENTRIES_MIN && rows.step()) {
        recent.put(rows.columnLong(0), decodeChanges(rows));
      }
    }
    return recent;
  }

  /// @param predecessor an entry that must remain in front of the event
  private long eventOf(InstanceChange change, long number, long predecessor) {
    var cause = new EventKey(change.label(), CHECK_NAME.matcher(change.reason()).replaceFirst(""));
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
    return row.requireText(4).isEmpty()
        ? new Gap(row.columnLong(1), row.columnLong(2), row.requireText(3))
        : decodeChanges(row);
  }

  private static Changes decodeChanges(Statement row) {
    String service = row.requireText(4);
    String[] lines = row.requireText(12).split("\n", -1);
    var between = new ArrayList<Cause>();
    for (int i = 1; i + 1 < lines.length; i += 2) {
      between.add(new Cause(lines[i], lines[i + 1]));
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
            lines[0]);
    return new Changes(row.columnLong(13), row.columnLong(1), row.columnLong(14), change, between);
  }

  private static void bind(Statement statement, int first, Subject subject) {
    statement.bindText(first, subject.service()).bindText(first + 1, subject.node());
    statement.bindText(first + 2, subject.id()).bindText(first + 3, subject.datacenter());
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
