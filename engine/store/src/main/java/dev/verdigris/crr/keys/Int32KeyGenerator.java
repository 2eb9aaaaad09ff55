package dev.verdigris.crr.keys;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.ActorId;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.parser.Sql;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;

/// Generates keys that fit in 32 bits, for tables declared with PostgreSQL's `SERIAL` or `integer
/// ... IDENTITY`, whose clients cannot handle larger ones.
///
/// Each node counts through its own slot of [#SLOT_SIZE] numbers per table. If the slot is
/// exhausted, or there are more nodes than slots, the node falls back to ordinary 64-bit keys.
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
  private long slot = NONE;
  private boolean isSlotValid;

  Int32KeyGenerator(EngineSql sql) {
    this.sql = sql;
  }

  /// Must be called when a new actor becomes known.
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
  long next(ReplicatedTable table, ActorId self, SortedSet<ActorId> knownActors) {
    if (!isSlotValid) {
      slot = KeySlots.slotOf(self, knownActors, BITS, SLOT_SIZE);
      isSlotValid = true;
    }
    if (slot < 0) {
      return NONE;
    }
    long previous = last.computeIfAbsent(table.id(), this::stored);
    if (previous < slot || previous >= slot + SLOT_SIZE) {
      previous = lastUsed(table);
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

  /// Returns the greatest key in this node's slot that any live or deleted row has, however it was
  /// assigned.
  private long lastUsed(ReplicatedTable table) {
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
