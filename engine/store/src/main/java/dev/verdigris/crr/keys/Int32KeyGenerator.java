package dev.verdigris.crr.keys;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.parser.Sql;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Generates keys that fit in 32 bits, for tables declared with PostgreSQL's `SERIAL` or `integer
/// ... IDENTITY`, whose clients cannot handle larger ones.
///
/// Each node counts through a slot of [#SLOT_SIZE] numbers per table: that of its epoch, and then
/// that of its actor. If both are exhausted, or there are more nodes than slots, the node falls
/// back to ordinary 64-bit keys. A node that has never had a peer uses only its actor's slot, so
/// that its keys increase across restarts.
final class Int32KeyGenerator {
  static final int SLOT_SIZE = 1 << 20;
  static final long NONE = -1;

  private static final int BITS = 31;
  private static final String STATE_KEY_PREFIX = "small_key_";

  private final EngineSql sql;

  /// Caches by table ID whether a table uses 32-bit keys.
  private final Map<Integer, Boolean> appliesByTable = new HashMap<>();

  private final Map<Integer, Long> last = new HashMap<>();
  private final Set<Integer> dirtyTables = new HashSet<>();
  private long epochSlot = NONE;
  private long actorSlot = NONE;
  private boolean isSlotValid;

  Int32KeyGenerator(EngineSql sql) {
    this.sql = sql;
  }

  /// Must be called when a new actor or epoch becomes known.
  void invalidateSlot() {
    isSlotValid = false;
  }

  void clearTableCache() {
    appliesByTable.clear();
  }

  /// Returns whether a table uses 32-bit keys.
  boolean appliesTo(ReplicatedTable table) {
    return appliesByTable.computeIfAbsent(
        table.id(),
        _ -> {
          var row = sql.get("SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ?1");
          boolean exists = row.bindText(1, table.name()).step();
          String create = exists ? Objects.requireNonNull(row.columnText(0)) : "";
          row.reset();
          return exists
              && Sql.parse(create) instanceof CreateTable parsed
              && parsed.columns().stream().anyMatch(GeneratedDefault::isInt32Key);
        });
  }

  /// Returns the table's next key, or [#NONE] if there is none. A client may already have inserted
  /// that key explicitly.
  long next(ReplicatedTable table, SlotOwners owners) {
    if (!isSlotValid) {
      epochSlot = owners.hadPeersAtStart() ? owners.epochSlot(BITS, SLOT_SIZE) : NONE;
      actorSlot = owners.actorSlot(BITS, SLOT_SIZE);
      isSlotValid = true;
    }
    long key = nextInSlot(table, epochSlot);
    return key != NONE ? key : nextInSlot(table, actorSlot);
  }

  private long nextInSlot(ReplicatedTable table, long slot) {
    if (slot < 0) {
      return NONE;
    }
    long previous = last.computeIfAbsent(table.id(), this::stored);
    if (previous < slot || previous >= slot + SLOT_SIZE) {
      previous = lastUsed(table, slot);
    }
    if (previous + 1 >= slot + SLOT_SIZE) {
      return NONE;
    }
    last.put(table.id(), previous + 1);
    dirtyTables.add(table.id());
    return previous + 1;
  }

  private long stored(int table) {
    var row = sql.get("SELECT value FROM __vg_state WHERE key = ?1");
    long value = row.bindText(1, STATE_KEY_PREFIX + table).step() ? row.columnLong(0) : NONE;
    row.reset();
    return value;
  }

  /// Returns the greatest key in a slot that any live or deleted row has, however it was
  /// assigned.
  private long lastUsed(ReplicatedTable table, long slot) {
    String key = quoted(table.keys().getFirst());
    String inSlot = " WHERE " + key + " >= ?1 AND " + key + " < ?2";
    var row =
        sql.get(
            "SELECT max(used) FROM (SELECT max("
                + key
                + ") AS used FROM "
                + quoted(table.name())
                + inSlot
                + " UNION ALL SELECT max("
                + key
                + ") FROM "
                + quoted(table.clock())
                + inSlot
                + ")");
    row.bindLong(1, slot).bindLong(2, slot + SLOT_SIZE).step();
    long used = Math.max(slot, row.columnLong(0));
    row.reset();
    return used;
  }

  /// Persists the last generated keys, within the transaction that generated them.
  void store() {
    dirtyTables.forEach(
        table ->
            sql.get("INSERT OR REPLACE INTO __vg_state VALUES (?1, ?2)")
                .bindText(1, STATE_KEY_PREFIX + table)
                .bindLong(2, Objects.requireNonNull(last.get(table)))
                .run());
    dirtyTables.clear();
  }
}
