package dev.verdigris.store.replica;

import dev.verdigris.crr.capture.LastWriteWins;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.ProtectedNames;
import java.util.SortedMap;
import java.util.TreeMap;

/// The local table with the last value of each deleted KV key, which clients cannot read.
///
/// Temporary triggers maintain it, so the file has no trigger that an earlier release would run. A
/// merge or a `REPLACE` overwrites a key by deleting and inserting its row, so the
/// insert removes the entry again, in the same transaction.
public final class DeletedKeyTable {
  public static final String NAME = ProtectedNames.DELETED_KEYS;
  public static final String KV = LastWriteWins.TABLE;

  private static final String CREATE =
      "CREATE TABLE IF NOT EXISTS "
          + NAME
          + " (key TEXT PRIMARY KEY, deleted_at INTEGER, flags, value);";

  private static final String KEEP_OLD_VALUE =
      """
      INSERT INTO %s SELECT OLD.key, unixepoch(), OLD.flags, OLD.value WHERE OLD.value IS NOT NULL
      ON CONFLICT (key) DO UPDATE SET deleted_at = unixepoch(), flags = OLD.flags, value = OLD.value
      """
          .formatted(NAME);

  /// A client inserts and deletes a row without a value to give an absent key a tombstone, which must
  /// not change the key's entry. The last statement removes the overwritten values that release 0.7.0
  /// has stored.
  private static final String START =
      """
      CREATE TEMP TRIGGER IF NOT EXISTS %1$s_delete AFTER DELETE ON main.%2$s BEGIN %3$s; END;
      CREATE TEMP TRIGGER IF NOT EXISTS %1$s_rename AFTER UPDATE ON main.%2$s
        WHEN OLD.key <> NEW.key BEGIN %3$s; END;
      CREATE TEMP TRIGGER IF NOT EXISTS %1$s_update AFTER UPDATE ON main.%2$s
        BEGIN DELETE FROM %1$s WHERE key = NEW.key; END;
      CREATE TEMP TRIGGER IF NOT EXISTS %1$s_insert AFTER INSERT ON main.%2$s
        WHEN NEW.value IS NOT NULL OR NOT %4$s()
        BEGIN DELETE FROM %1$s WHERE key = NEW.key; END;
      DELETE FROM %1$s AS kept WHERE EXISTS (SELECT 1 FROM %2$s WHERE key = kept.key)
      """
          .formatted(NAME, KV, KEEP_OLD_VALUE, Names.IS_LOCAL);

  private static final String STOP =
      """
      DROP TRIGGER IF EXISTS temp.%1$s_delete;
      DROP TRIGGER IF EXISTS temp.%1$s_rename;
      DROP TRIGGER IF EXISTS temp.%1$s_update;
      DROP TRIGGER IF EXISTS temp.%1$s_insert;
      DELETE FROM %1$s WHERE true
      """
          .formatted(NAME);

  private DeletedKeyTable() {}

  /// Records deletions from now until the connection closes. Idempotent.
  public static void startRecording(ReplicaCore replica) {
    replica.writeLocalState(connection -> connection.exec(CREATE + START));
  }

  /// Removes all entries, and records no further deletions. Idempotent.
  public static void stopRecording(ReplicaCore replica) {
    replica.writeLocalState(connection -> connection.exec(CREATE + STOP));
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
