package dev.verdigris.crr.keys;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.ActorId;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Sql;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;

/// Keys that fit into 32 bits, for tables whose clients have no room for more: those with a
/// `SERIAL` or an `integer … IDENTITY` of PostgreSQL.
///
/// There a node counts, in [#ROOM] numbers that are its own in each such table. Once they are used
/// up, or if there are more nodes than can have some, its keys are as long as all others.
final class Int32KeyGenerator {
  static final int ROOM = 1 << 20;
  static final long NONE = -1;

  private static final int BITS = 31;
  private static final String STATE = "small_key_";

  private final EngineSql sql;

  /// By the table's id.
  private final Map<Integer, Boolean> wanted = new HashMap<>();

  private final Map<Integer, Long> last = new HashMap<>();
  private final Set<Integer> unstored = new HashSet<>();
  private long slot = NONE;
  private boolean knowsSlot;

  Int32KeyGenerator(EngineSql sql) {
    this.sql = sql;
  }

  /// Another actor was heard of.
  void forgetSlot() {
    knowsSlot = false;
  }

  void forgetTables() {
    wanted.clear();
  }

  /// Whether rows of a table are to have such keys.
  boolean areWanted(ReplicatedTable table) {
    return wanted.computeIfAbsent(
        table.id(),
        _ -> {
          var row = sql.get("SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ?1");
          boolean isThere = row.bindText(1, table.name()).step();
          String create = isThere ? Objects.requireNonNull(row.columnText(0)) : "";
          row.reset();
          return isThere
              && Sql.parse(create) instanceof CreateTable parsed
              && parsed.columns().stream().anyMatch(GeneratedDefault::isSmall);
        });
  }

  /// The next key of a table, which a row may have that was given it; [#NONE] if there is none.
  long next(ReplicatedTable table, ActorId own, SortedSet<ActorId> known) {
    if (!knowsSlot) {
      slot = KeySlots.slotOf(own, known, BITS, ROOM);
      knowsSlot = true;
    }
    if (slot < 0) {
      return NONE;
    }
    long before = last.computeIfAbsent(table.id(), this::stored);
    if (before < slot || before >= slot + ROOM) {
      before = lastUsed(table);
    }
    if (before + 1 >= slot + ROOM) {
      return NONE;
    }
    last.put(table.id(), before + 1);
    unstored.add(table.id());
    return before + 1;
  }

  private long stored(int table) {
    var row = sql.get("SELECT value FROM __vg_state WHERE key = ?1");
    long value = row.bindText(1, STATE + table).step() ? row.columnLong(0) : NONE;
    row.reset();
    return value;
  }

  /// The greatest of our numbers that a row has or had, by whoever it was given.
  private long lastUsed(ReplicatedTable table) {
    String key = quoted(table.keys().getFirst());
    String ours = " WHERE " + key + " >= ?1 AND " + key + " < ?2";
    var row =
        sql.get(
            "SELECT max(used) FROM (SELECT max("
                + key
                + ") AS used FROM "
                + quoted(table.name())
                + ours
                + " UNION ALL SELECT max("
                + key
                + ") FROM "
                + quoted(table.clock())
                + ours
                + ")");
    row.bindLong(1, slot).bindLong(2, slot + ROOM).step();
    long used = Math.max(slot, row.columnLong(0));
    row.reset();
    return used;
  }

  /// Writes down what was picked last, within the transaction that did.
  void store() {
    unstored.forEach(
        table ->
            sql.get("INSERT OR REPLACE INTO __vg_state VALUES (?1, ?2)")
                .bindText(1, STATE + table)
                .bindLong(2, Objects.requireNonNull(last.get(table)))
                .run());
    unstored.clear();
  }
}
