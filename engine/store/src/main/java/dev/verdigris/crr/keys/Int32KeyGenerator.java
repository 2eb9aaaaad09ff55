package dev.verdigris.crr.keys;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.parser.Sql;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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
///
/// A key that is announced as `int4` must keep fitting, so such a table continues in spare slots.
/// Other nodes cannot derive those, so each node enters only a slot near which it sees no key.
final class Int32KeyGenerator {
  static final int SLOT_SIZE = 1 << 20;
  static final long NONE = -1;

  private static final int BITS = 31;
  private static final int SPARE_SLOTS_MAX = 4_096;
  private static final String STATE_KEY_PREFIX = "small_key_";

  private final EngineSql sql;

  /// Caches by table ID whether a table uses 32-bit keys.
  private final Map<Integer, Boolean> appliesByTable = new HashMap<>();

  /// The IDs of the tables whose keys are announced as `int4`, among those in [#appliesByTable].
  private final Set<Integer> int4Tables = new HashSet<>();

  /// The current slot of each of those tables.
  private final Map<Integer, Long> int4Slots = new HashMap<>();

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
    int4Slots.clear();
  }

  void clearTableCache() {
    appliesByTable.clear();
    int4Tables.clear();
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
          List<ColumnDefinition> columns =
              exists && Sql.parse(create) instanceof CreateTable parsed
                  ? parsed.columns()
                  : List.of();
          if (columns.stream().anyMatch(GeneratedDefault::isInt4Key)) {
            int4Tables.add(table.id());
          }
          return columns.stream().anyMatch(GeneratedDefault::isInt32Key);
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
    if (int4Tables.contains(table.id())) {
      return nextInt4(table, owners);
    }
    long key = nextInSlot(table, epochSlot);
    return key != NONE ? key : nextInSlot(table, actorSlot);
  }

  private long nextInt4(ReplicatedTable table, SlotOwners owners) {
    long key = nextInSlot(table, int4Slots.getOrDefault(table.id(), NONE));
    for (int number = -1; key == NONE && number <= SPARE_SLOTS_MAX; number++) {
      long slot =
          number < 0
              ? epochSlot
              : number == 0 ? actorSlot : owners.spareSlot(number, BITS, SLOT_SIZE);
      long previous = last.computeIfAbsent(table.id(), this::stored);
      boolean isOwn = number == 0 || slot <= previous && previous < slot + SLOT_SIZE;
      if (slot >= 0 && (isOwn || isVacant(table, slot))) {
        int4Slots.put(table.id(), slot);
        key = nextInSlot(table, slot);
      }
    }
    return key;
  }

  /// Returns whether no key is in a slot, or in one that overlaps it.
  private boolean isVacant(ReplicatedTable table, long slot) {
    return lastUsed(table, slot) == slot
        && (slot < SLOT_SIZE || lastUsed(table, slot - SLOT_SIZE) == slot - SLOT_SIZE);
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
