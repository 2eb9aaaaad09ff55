package dev.verdigris.crr.keys;

import static dev.verdigris.crr.tables.Names.quoted;
import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TombstoneGcStateTable;
import dev.verdigris.model.ActorId;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sqlite.SqliteException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Generates keys that fit in 32 bits, for tables declared with PostgreSQL's `SERIAL` or `integer
/// ... IDENTITY`, whose clients cannot handle larger ones.
///
/// A node counts upwards through the [blocks][KeyBlocks] that it owns, and wraps around at the end.
/// It starts at a random key in each run, which separates nodes that do not know each other, and
/// copies of one database. A node that has no peers continues its previous run instead.
final class Int32KeyGenerator {
  static final long NONE = -1;

  /// The number of keys at which a run can start. The rest is left for keys to increase.
  private static final long STARTS = 1L << 30;

  private static final String STATE_KEY_PREFIX = "small_key_";

  private enum Width {
    INT64,
    /// 32 bits while there are such keys, and then 64.
    PREFERS_INT32,
    /// Announced as `int4`, so a larger key is an error.
    INT32
  }

  /// The column for which a table's keys are generated.
  ///
  /// @param isIndexed false while a new column gets the values that it needs to become the key
  private record KeyColumn(String name, Width width, boolean isIndexed) {}

  /// A table's position in this run.
  private static final class Cursor {
    long last;

    /// The end of the block in which `last` was generated; 0 if a block must be chosen.
    long limit;

    /// The numbers of the blocks that are used up, although their keys may not be stored yet.
    final BitSet finishedBlocks = new BitSet();

    boolean hasVacantBlocks = true;
    boolean isExhausted;
  }

  private final EngineSql sql;
  private final SlotOwners owners;
  private final Map<Integer, KeyColumn> keyColumns = new HashMap<>();
  private final Map<Integer, Cursor> cursors = new HashMap<>();
  private final Set<Integer> dirtyTables = new HashSet<>();

  /// The arguments of [#advanceOnceReplicated], by table name.
  private final Map<String, Long> pendingAdvances = new HashMap<>();

  private @Nullable KeyBlocks blocks;

  Int32KeyGenerator(EngineSql sql, SlotOwners owners) {
    this.sql = sql;
    this.owners = owners;
  }

  /// Must be called when the owners change.
  void invalidateBlocks() {
    blocks = null;
    for (Cursor cursor : cursors.values()) {
      cursor.limit = 0;
      cursor.hasVacantBlocks = true;
      cursor.isExhausted = false;
    }
  }

  /// Must be called when an epoch begins, which starts a run as a restart does.
  void beginRun() {
    if (owners.hadPeersAtStart()) {
      cursors.clear();
      dirtyTables.clear();
    }
  }

  void removeTable(int table) {
    cursors.remove(table);
    dirtyTables.remove(table);
    sql.get("DELETE FROM __vg_state WHERE key = ?1").bindText(1, STATE_KEY_PREFIX + table).run();
  }

  void clearTableCache() {
    keyColumns.clear();
  }

  /// Returns whether a table uses 32-bit keys.
  boolean appliesTo(ReplicatedTable table) {
    return width(table) != Width.INT64;
  }

  /// Returns the indexed column in which generated keys must be unique, or null if there is none. If
  /// the table has a [HiddenKey], its 32-bit keys are for the declared key.
  @Nullable String uniqueColumn(ReplicatedTable table) {
    KeyColumn column = keyColumn(table);
    return column.isIndexed() ? column.name() : null;
  }

  private Width width(ReplicatedTable table) {
    return keyColumn(table).width();
  }

  private KeyColumn keyColumn(ReplicatedTable table) {
    return keyColumns.computeIfAbsent(table.id(), _ -> readKeyColumn(table));
  }

  private KeyColumn readKeyColumn(ReplicatedTable table) {
    CreateTable definition = sql.parseDefinitionOf(table.name());
    if (definition != null) {
      for (ColumnDefinition column : definition.columns()) {
        if (GeneratedDefault.isInt32Key(column)) {
          return new KeyColumn(
              column.name().text(),
              GeneratedDefault.isInt4Key(column) ? Width.INT32 : Width.PREFERS_INT32,
              table.keys().contains(column.name().text())
                  || HiddenKey.declaredKey(definition).stream().anyMatch(column.name()::is));
        }
      }
    }
    return new KeyColumn(table.keys().getFirst(), Width.INT64, true);
  }

  /// Returns the table's next key, or [#NONE] if it must have 64 bits. A client may already have
  /// inserted that key explicitly.
  ///
  /// @throws SqliteException if no key is left and the table cannot have larger ones
  long next(ReplicatedTable table) {
    Cursor cursor = cursor(table);
    long key = cursor.last + 1;
    if (key >= cursor.limit) {
      key = enterBlock(table, cursor);
    }
    if (key != NONE) {
      cursor.last = key;
      dirtyTables.add(table.id());
    } else if (width(table) == Width.INT32) {
      throw SqliteException.error(
          "this node has used all of its 32-bit keys for table "
              + table.name()
              + "; change the key's type to bigint");
    }
    return key;
  }

  /// Makes the table's next keys in this run greater than `value`.
  ///
  /// @throws SqliteException if that would reserve unused keys, which other nodes cannot know
  void advance(ReplicatedTable table, long value) {
    if (value < KeyBlocks.KEY_MIN) {
      return;
    }
    Cursor cursor = cursor(table);
    if (value >= KeyBlocks.KEY_LIMIT) {
      throw SqliteException.error(
          "setval: value " + value + " is out of bounds for the 32-bit key of " + table.name());
    }
    // Tools set a sequence to the largest key, or to the one after it.
    if (value != cursor.last && value > lastUsed(table, 0, KeyBlocks.KEY_LIMIT) + 1) {
      throw SqliteException.error(
          "cannot advance the sequence to %d: other nodes generate 32-bit keys from %d; use bigint"
              .formatted(value, KeyBlocks.KEY_MIN));
    }
    if (value > cursor.last) {
      cursor.last = value;
      cursor.limit = 0;
      dirtyTables.add(table.id());
    }
  }

  /// Like [#advance], for a table of a dump that has its rows but not yet its primary key.
  void advanceOnceReplicated(String table, long value) {
    if (value >= KeyBlocks.KEY_MIN
        && value < KeyBlocks.KEY_LIMIT
        && sql.parseDefinitionOf(table) != null) {
      pendingAdvances.put(table, value);
    }
  }

  private Cursor cursor(ReplicatedTable table) {
    Cursor cursor = cursors.get(table.id());
    if (cursor == null) {
      cursor = new Cursor();
      long previous = owners.hadPeersAtStart() ? NONE : stored(table.id());
      cursor.last =
          Math.max(
              previous >= KeyBlocks.KEY_MIN ? previous : randomStart(table) - 1,
              Objects.requireNonNullElse(pendingAdvances.remove(table.name()), NONE));
      cursors.put(table.id(), cursor);
    }
    return cursor;
  }

  private long randomStart(ReplicatedTable table) {
    long random = mix(owners.seed()) + table.id();
    long key;
    int tries = 0;
    do {
      random = mix(random);
      key = KeyBlocks.KEY_MIN + Long.remainderUnsigned(random, STARTS);
    } while (!blocks().owns(key) && ++tries < KeyBlocks.COUNT);
    return key;
  }

  private KeyBlocks blocks() {
    if (blocks == null) {
      blocks = owners.blocks(_ -> true);
    }
    return blocks;
  }

  /// Prefers a block without keys, because a previous owner may not yet have left any other.
  private long enterBlock(ReplicatedTable table, Cursor cursor) {
    if (cursor.limit > 0) {
      cursor.finishedBlocks.set((int) (cursor.last / KeyBlocks.SIZE));
    }
    long key = cursor.hasVacantBlocks ? search(table, cursor, blocks(), true) : NONE;
    cursor.hasVacantBlocks = key != NONE;
    if (key == NONE && !cursor.isExhausted) {
      key = search(table, cursor, blocks(), false);
      Set<ActorId> members = key == NONE ? membersThatMayReturn() : Set.of();
      if (!members.isEmpty()) {
        KeyBlocks more = owners.blocks(members::contains);
        key = search(table, cursor, more, true);
        key = key == NONE ? search(table, cursor, more, false) : key;
      }
    }
    cursor.isExhausted = key == NONE;
    cursor.limit = key == NONE ? 0 : KeyBlocks.start(key) + KeyBlocks.SIZE;
    return key;
  }

  /// Returns the stored members, and the absent ones that tombstone GC still knows. The blocks of all
  /// other actors are free.
  private Set<ActorId> membersThatMayReturn() {
    var members = new HashSet<ActorId>();
    new MemberTable(sql).load().forEach(member -> members.add(member.update().member().actor()));
    new TombstoneGcStateTable(sql)
        .load()
        .members()
        .forEach((actor, absence) -> {
          if (!absence.isExpired()) {
            members.add(actor);
          }
        });
    return members;
  }

  /// Returns the first key after the cursor that is in an own block, and above all keys used there.
  ///
  /// @param needsVacancy whether to skip a block instead of continuing after its keys
  private long search(ReplicatedTable table, Cursor cursor, KeyBlocks own, boolean needsVacancy) {
    long first = cursor.last + 1;
    for (int visited = 0; visited <= KeyBlocks.COUNT; visited++) {
      first = first >= KeyBlocks.KEY_LIMIT ? KeyBlocks.KEY_MIN : first;
      long limit = KeyBlocks.start(first) + KeyBlocks.SIZE;
      if (!cursor.finishedBlocks.get((int) (first / KeyBlocks.SIZE)) && own.owns(first)) {
        long used = lastUsed(table, first, limit);
        if (used < first || !needsVacancy && used + 1 < limit) {
          return Math.max(first, used + 1);
        }
      }
      first = limit;
    }
    return NONE;
  }

  private long stored(int table) {
    return sql.state(STATE_KEY_PREFIX + table).firstOr(NONE, row -> row.columnLong(0));
  }

  /// Returns the greatest key in a range that a live or deleted row has, or 0 if there is none.
  private long lastUsed(ReplicatedTable table, long first, long limit) {
    String column = keyColumn(table).name();
    String key = quoted(column);
    String greatest = "SELECT max(" + key + ") AS used FROM ";
    String inRange = " WHERE " + key + " >= ?1 AND " + key + " < ?2";
    String deleted = // tombstones do not record a declared key
        table.keys().contains(column)
            ? " UNION ALL " + greatest + quoted(table.clock()) + inRange
            : "";
    String query =
        "SELECT max(used) FROM (" + greatest + quoted(table.name()) + inRange + deleted + ")";
    return sql.query(query, first, limit).number();
  }

  /// Persists the last generated keys, within the transaction that generated them.
  void store() {
    dirtyTables.forEach(table ->
        sql.get("INSERT OR REPLACE INTO __vg_state VALUES (?1, ?2)")
            .bindText(1, STATE_KEY_PREFIX + table)
            .bindLong(2, Objects.requireNonNull(cursors.get(table)).last)
            .run());
    dirtyTables.clear();
  }
}
