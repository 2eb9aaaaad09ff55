package dev.verdigris.store.database;

import dev.verdigris.crr.tables.ProtectedTable;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientSql;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.reader.ReadService;
import dev.verdigris.store.replica.WriteSession;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// Replicated strings that SQL clients can neither read nor write, such as credential hashes.
///
/// Records are grouped into spaces, one per purpose. Each record merges like a row with one column:
/// the last write wins, and a deletion wins over a concurrent update. Only values are secret; names
/// also appear in the version log. Thread-safe.
public final class ProtectedRecords {
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);

  private final ClientSql writer;
  private final ReadService reads;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  ProtectedRecords(ClientSql writer, ReadService reads) {
    this.writer = writer;
    this.reads = reads;
  }

  /// Returns the records of a space, by name.
  public SortedMap<String, String> read(String space) {
    return reads.readInternal(reader -> read(reader.connection(), space));
  }

  /// Changes the records of a space in one transaction, and returns once it is committed.
  ///
  /// @param edit changes a copy of the current records. It runs once, on the writer thread, and
  ///     must not block. If it throws, nothing is written
  public void update(String space, Consumer<SortedMap<String, String>> edit) {
    writer.transactUngrouped(
        Deadline.after(WRITE_TIMEOUT), session -> update(session, space, edit));
  }

  static boolean update(
      LocalSession session, String space, Consumer<SortedMap<String, String>> edit) {
    ((WriteSession) session)
        .writeProtected(connection -> {
          SortedMap<String, String> before = read(connection, space);
          var after = new TreeMap<>(before);
          edit.accept(after);
          writeDifference(connection, space, before, after);
        });
    return true;
  }

  /// Registers a listener that runs after each local or remote change may have been committed. It
  /// runs on the writer thread, so it must not block or call this class.
  ///
  /// @return an action that removes the listener
  public Runnable onChange(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  void notifyListeners() {
    listeners.forEach(Runnable::run);
  }

  static SortedMap<String, String> read(Connection connection, String space) {
    var records = new TreeMap<String, String>();
    try (Statement table = connection.cached("SELECT 1 FROM sqlite_schema WHERE name = ?1")) {
      if (!table.bindText(1, ProtectedTable.NAME).step()) {
        return records;
      }
    }
    String query =
        "SELECT name, value FROM "
            + ProtectedTable.NAME
            + " WHERE space = ?1 AND value IS NOT NULL";
    connection
        .query(query, space)
        .forEach(row -> records.put(row.requireText(0), row.requireText(1)));
    return records;
  }

  private static void writeDifference(
      Connection connection, String space, Map<String, String> before, Map<String, String> after) {
    String delete = "DELETE FROM " + ProtectedTable.NAME + " WHERE space = ?1 AND name = ?2";
    String upsert =
        "INSERT INTO "
            + ProtectedTable.NAME
            + " VALUES (?1, ?2, ?3) ON CONFLICT (space, name) DO UPDATE SET value = ?3";
    try (Statement statement = connection.prepare(delete)) {
      for (String name : before.keySet()) {
        if (!after.containsKey(name)) {
          statement.bindText(1, space).bindText(2, name).run();
        }
      }
    }
    try (Statement statement = connection.prepare(upsert)) {
      after.forEach((name, value) -> {
        if (!value.equals(before.get(name))) {
          statement.bindText(1, space).bindText(2, name).bindText(3, value).run();
        }
      });
    }
  }
}
