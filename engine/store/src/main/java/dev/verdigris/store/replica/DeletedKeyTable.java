package dev.verdigris.store.replica;

import dev.verdigris.crr.capture.LastWriteWins;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.ProtectedNames;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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

  /// Returns the time to which [#erase] must reach to cover the last deletion of a key.
  ///
  /// @throws IllegalArgumentException if the key exists, or this node has no record of it
  public static Instant erasureTime(ReplicaCore replica, String key, Instant now) {
    ClockRow clock = clockOf(replica, key);
    if (clock == null) {
      throw new IllegalArgumentException(
          "this node knows of no deletion of the key "
              + key
              + "; check its name, or delete it first");
    } else if (clock.isAlive()) {
      throw new IllegalArgumentException("the key " + key + " exists; delete it first");
    }
    Instant deletedAt = LastWriteWins.timeOf(clock.causalLength());
    return deletedAt.isAfter(now) ? deletedAt : now;
  }

  /// Removes the entries and the discarded writes of keys, each until a time. That is compared with
  /// when the writer deleted the key, because this node may have applied the deletion much later.
  public static void erase(ReplicaCore replica, Map<String, Instant> erasures) {
    replica.writeLocalState(_ -> erasures.forEach((key, until) -> erase(replica, key, until)));
  }

  private static void erase(ReplicaCore replica, String key, Instant until) {
    ClockRow clock = clockOf(replica, key);
    if (clock == null || !LastWriteWins.timeOf(clock.causalLength()).isAfter(until)) {
      replica.engine().sql().get("DELETE FROM " + NAME + " WHERE key = ?1").bindText(1, key).run();
    }
    List<RowKey> discarded =
        replica.engine().discardLog().erase(new RowKey(KV, pack(key)), until.toEpochMilli());
    if (!discarded.isEmpty()) {
      replica.transactions().recordLocalRows(discarded);
    }
  }

  private static @Nullable ClockRow clockOf(ReplicaCore replica, String key) {
    replica.engine().refresh();
    ReplicatedTable table = replica.engine().tables().find(KV);
    return table == null ? null : ClockRow.find(replica.engine().sql(), table, pack(key));
  }

  private static PackedKey pack(String key) {
    return PackedKey.pack(List.of(SqlValue.of(key)));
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
