package dev.verdigris.store.replica;

import dev.verdigris.crr.capture.LastWriteWins;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.ProtectedNames;
import java.util.SortedMap;
import java.util.TreeMap;

/// The local table with the last value of each deleted KV key, which clients cannot read.
///
/// A temporary trigger fills it, so the file has no trigger that an earlier release would run.
public final class DeletedKeyTable {
  public static final String NAME = ProtectedNames.DELETED_KEYS;
  public static final String KV = LastWriteWins.TABLE;

  /// A row without a value only gives an absent key a tombstone, and must not replace its entry.
  private static final String START =
      """
      CREATE TABLE IF NOT EXISTS %1$s (key TEXT PRIMARY KEY, deleted_at INTEGER, flags, value);
      CREATE TEMP TRIGGER IF NOT EXISTS %1$s AFTER DELETE ON main.%2$s WHEN OLD.value IS NOT NULL
      BEGIN
        INSERT INTO %1$s VALUES (OLD.key, unixepoch(), OLD.flags, OLD.value)
        ON CONFLICT (key) DO UPDATE SET deleted_at = unixepoch(), flags = OLD.flags, value = OLD.value;
      END
      """
          .formatted(NAME, KV);

  private DeletedKeyTable() {}

  /// Records deletions from now until the connection closes. Idempotent.
  public static void startRecording(ReplicaCore replica) {
    replica.writeLocalState(connection -> connection.exec(START));
  }

  /// Returns all kept values, by key.
  public static SortedMap<String, SqlValue> values(Connection connection) {
    var values = new TreeMap<String, SqlValue>();
    connection
        .query("SELECT key, value FROM " + NAME)
        .forEach(row -> values.put(row.requireText(0), SqlValues.read(row, 1)));
    return values;
  }
}
