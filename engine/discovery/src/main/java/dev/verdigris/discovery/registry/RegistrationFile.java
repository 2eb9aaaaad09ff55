package dev.verdigris.discovery.registry;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Stores what clients have registered on this node, in a SQLite file next to the database. It is
/// separate because a node replaces its database when it joins from a snapshot or is restored, and
/// because check definitions may contain credentials. Confined to one platform thread.
final class RegistrationFile implements AutoCloseable {
  /// The kinds of entry. The names are stored.
  enum Kind {
    /// An instance, as JSON.
    SERVICE,
    /// The hybrid time in milliseconds at which a client last registered an instance.
    REGISTERED_AT,
    /// A check, as JSON.
    CHECK,
    /// A check that was restored from the replicated rows, as JSON.
    RESTORED_CHECK,
    /// The reason for a maintenance, by instance ID. The node has the empty ID.
    MAINTENANCE,
    /// The last report of a TTL check: the Unix time in milliseconds, a space and the status.
    HEARTBEAT,
    /// A fact about the file itself.
    FLAG
  }

  /// @param value null to delete the entry
  record Entry(Kind kind, String id, @Nullable String value) {}

  private final Connection connection;

  /// Takes over a connection to the file.
  RegistrationFile(Connection connection) {
    this.connection = connection;
    try {
      connection.exec(
          "CREATE TABLE IF NOT EXISTS entries (kind TEXT NOT NULL, id TEXT NOT NULL,"
              + " value TEXT NOT NULL, PRIMARY KEY (kind, id)) WITHOUT ROWID");
    } catch (RuntimeException failure) {
      connection.close();
      throw failure;
    }
  }

  /// Returns the values of one kind by ID.
  Map<String, String> read(Kind kind) {
    var values = new LinkedHashMap<String, String>();
    try (Statement rows = connection.cached("SELECT id, value FROM entries WHERE kind = ?")) {
      rows.bindText(1, kind.name());
      while (rows.step()) {
        values.put(
            Objects.requireNonNull(rows.columnText(0)), Objects.requireNonNull(rows.columnText(1)));
      }
    }
    return values;
  }

  /// Applies the entries in order, in one transaction.
  void write(List<Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    connection.exec("BEGIN IMMEDIATE");
    try {
      entries.forEach(this::write);
      connection.exec("COMMIT");
    } finally {
      if (connection.inTransaction()) {
        connection.exec("ROLLBACK");
      }
    }
  }

  private void write(Entry entry) {
    try (Statement statement =
        connection.cached(
            entry.value() == null
                ? "DELETE FROM entries WHERE kind = ? AND id = ?"
                : "REPLACE INTO entries VALUES (?, ?, ?)")) {
      statement.bindText(1, entry.kind().name()).bindText(2, entry.id());
      if (entry.value() != null) {
        statement.bindText(3, entry.value());
      }
      statement.run();
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
