package dev.verdigris.crr.keys;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.ActorId;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.KeylessInserts;
import dev.verdigris.sql.KeylessInserts.Completed;
import dev.verdigris.sql.KeylessInserts.Target;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Picks the keys of rows that are inserted without one, so that no two nodes pick the same.
///
/// SQLite would take the greatest key there is, plus one, on each of two nodes that are apart. It
/// does so where a table's key is the row's number; in all others a key must be given. A picked key
/// is the second it was picked in, since 2026, and in the low [KeySlots#BITS] bits a slot that is
/// this node's own. Who picks more than a second has room for goes on into the next. Some tables
/// have [Int32KeyGenerator] instead.
public final class KeyGenerator {
  /// What picks a key in SQL: `vg_key('table')`.
  static final String FUNCTION = GeneratedDefault.FUNCTION;

  /// 2026-01-01T00:00:00Z in seconds since 1970.
  static final long EPOCH_SECONDS = 1_767_225_600L;

  /// How far the last key may be ahead of the clock. One further ahead was picked before that was
  /// [set back][HybridClock#followBack], and all after it would be too large as well.
  private static final long LEAD_SECONDS_MAX = 365 * 86_400;

  private static final int NO_SLOT = -1;
  private static final long NO_KEY = -1;
  private static final List<String> ROW_NUMBER = List.of("rowid", "_rowid_", "oid");

  private final EngineSql sql;
  private final Tables tables;
  private final ActorId own;

  /// By the table's id; null for those whose keys are never picked.
  private final Map<Integer, @Nullable Target> targets = new HashMap<>();

  private final SortedSet<ActorId> known = new TreeSet<>();
  private @Nullable HybridClock clock;
  private final Deque<Long> again = new ArrayDeque<>();
  private @Nullable List<Long> noted;
  private int slot = NO_SLOT;
  private long last;
  private boolean isStored = true;

  /// What the statement under way, or the last one, has picked.
  private long firstOfStatement = NO_KEY;

  private long lastOfStatement = NO_KEY;
  private @Nullable ReplicatedTable lastTable;
  private final Int32KeyGenerator small;

  public KeyGenerator(EngineSql sql, Tables tables, ActorId own) {
    this.sql = sql;
    this.tables = tables;
    this.own = own;
    this.small = new Int32KeyGenerator(sql);
    // Innocuous, as triggers of clients call it.
    sql.connection().createFunction(FUNCTION, 1, Set.of(FunctionFlag.INNOCUOUS), this::pick);
  }

  /// Whether a function of SQL is the one that picks keys. Clients' statements may call it, as
  /// those do that [#complete] makes of theirs.
  public static boolean isPick(@Nullable String function) {
    return FUNCTION.equals(function);
  }

  /// Begins to pick, by the time of this clock.
  public void begin(HybridClock by) {
    clock = by;
    Statement row = sql.get("SELECT value FROM __vg_state WHERE key = 'picked_key'");
    last = row.step() ? row.columnLong(0) : 0;
    row.reset();
    Statement actors =
        sql.get("SELECT site_id FROM __vg_site UNION ALL " + "SELECT actor FROM __vg_member");
    while (actors.step()) {
      meet(ActorId.ofBytes(Objects.requireNonNull(actors.columnBlob(0))));
    }
    actors.reset();
  }

  /// Keeps away from the keys of an actor that was heard of.
  public void meet(ActorId actor) {
    if (known.add(actor)) {
      slot = NO_SLOT;
      small.forgetSlot();
    }
  }

  /// Has SQLite pick no key when a client's statement runs, which was just compiled and inserts
  /// into `table`.
  ///
  /// @return the statement, or another in its place if it left keys out
  public Statement complete(Statement insert, String table) {
    ReplicatedTable into = tables.find(table);
    Target target = into == null || insert.isExplain() ? null : target(into);
    if (into == null || target == null) {
      return insert;
    }
    Completed completed = KeylessInserts.complete(insert.sql(), _ -> target);
    Statement complete =
        completed.sql().equals(insert.sql())
            ? insert
            : sql.connection().instead(insert, completed.sql());
    if (!completed.parameters().isEmpty()) {
      complete.fillNulls(completed.parameters(), () -> next(into));
    }
    return complete;
  }

  /// Has triggers of clients insert with picked keys too. Those that did not are made anew, and
  /// with them what was made later for the same table, as SQLite fires the newest first.
  public void completeTriggers() {
    if (!tables.haveOthersTriggers()) {
      return;
    }
    var changed = new TreeSet<String>();
    var anew = new ArrayList<Runnable>();
    try (Statement rows =
        sql.connection()
            .prepare(
                "SELECT name, tbl_name, sql "
                    + "FROM sqlite_schema WHERE type = 'trigger' ORDER BY rowid")) {
      while (rows.step()) {
        String name = Objects.requireNonNull(rows.columnText(0));
        String table = Names.lowerAscii(Objects.requireNonNull(rows.columnText(1)));
        String text = Objects.requireNonNull(rows.columnText(2));
        if (Names.keepsClocks(name)) {
          continue;
        }
        String complete = KeylessInserts.complete(text, this::target).sql();
        if (!complete.equals(text) || changed.contains(table)) {
          changed.add(table);
          anew.add(() -> sql.connection().exec("DROP TRIGGER " + quoted(name) + "; " + complete));
        }
      }
    }
    anew.forEach(Runnable::run);
  }

  /// The client's next statement begins.
  public void beginStatement() {
    firstOfStatement = NO_KEY;
    lastOfStatement = NO_KEY;
  }

  /// The key of the row that the client's last statement inserted last, if it was picked; null if
  /// it was given, or there is no such row.
  public @Nullable Long justPicked() {
    if (lastOfStatement == NO_KEY) {
      return null;
    }
    long inserted = sql.connection().lastInsertRowid();
    return firstOfStatement <= inserted && inserted <= lastOfStatement ? inserted : null;
  }

  /// The table that the last key was picked for; null if there is none.
  public @Nullable ReplicatedTable lastTable() {
    return lastTable;
  }

  /// Notes the keys that are picked from now on, until [#takeNoted]. What is done a second time
  /// picks the same ones.
  ///
  /// @param former what the first time has noted; empty if this is it
  public void note(List<Long> former) {
    again.clear();
    again.addAll(former);
    noted = new ArrayList<>(0);
  }

  /// Ends what [#note] began.
  public List<Long> takeNoted() {
    List<Long> picked = noted == null ? List.of() : noted;
    noted = null;
    again.clear();
    return picked;
  }

  /// Writes down what was picked last, within the transaction that did.
  public void store() {
    small.store();
    if (!isStored) {
      sql.get("INSERT OR REPLACE INTO __vg_state VALUES ('picked_key', ?1)")
          .bindLong(1, last)
          .run();
      isStored = true;
    }
  }

  /// Forgets the tables, which have changed.
  public void forgetTables() {
    targets.clear();
    small.forgetTables();
  }

  private @Nullable Target target(String name) {
    for (ReplicatedTable table : tables.present()) {
      if (Names.lowerAscii(table.name()).equals(Names.lowerAscii(name))) {
        return target(table);
      }
    }
    return null;
  }

  private @Nullable Target target(ReplicatedTable table) {
    if (!targets.containsKey(table.id())) {
      targets.put(table.id(), read(table));
    }
    return targets.get(table.id());
  }

  /// A key that is the row's number has no index, unlike all others.
  private @Nullable Target read(ReplicatedTable table) {
    Statement indexes = sql.get("SELECT 1 FROM pragma_index_list(?1, 'main') WHERE origin = 'pk'");
    boolean hasIndex = indexes.bindText(1, table.name()).step();
    indexes.reset();
    if (hasIndex) {
      return null;
    }
    String key = table.keys().getFirst();
    Statement rows =
        sql.get("SELECT name, hidden FROM pragma_table_xinfo(?1, 'main') ORDER BY cid");
    rows.bindText(1, table.name());
    var names = new ArrayList<String>(ROW_NUMBER);
    int position = 0;
    int columns = 0;
    while (rows.step()) {
      String name = Objects.requireNonNull(rows.columnText(0));
      names.remove(Names.lowerAscii(name));
      position = name.equals(key) ? columns : position;
      columns += rows.columnLong(1) == 0 ? 1 : 0; // else generated
    }
    rows.reset();
    names.addFirst(key);
    return new Target(names, position, columns, FUNCTION + "(" + Names.literal(table.name()) + ")");
  }

  /// (table): a key for a new row of it. Users may copy triggers to where there is no such table.
  private void pick(Arguments arguments, FunctionResult result) {
    String table = arguments.textAt(0);
    result.setLong(next(table == null ? null : tables.find(table)));
  }

  private long next(@Nullable ReplicatedTable table) {
    Long former = again.poll();
    boolean isFree = former != null && (table == null || !isTaken(table, former));
    long key = isFree ? former : fresh(table);
    firstOfStatement = firstOfStatement == NO_KEY ? key : Math.min(firstOfStatement, key);
    lastOfStatement = Math.max(lastOfStatement, key);
    lastTable = table;
    if (noted != null) {
      noted.add(key);
    }
    return key;
  }

  private long fresh(@Nullable ReplicatedTable table) {
    if (table != null && small.areWanted(table)) {
      long key;
      do {
        key = small.next(table, own, known);
      } while (key != Int32KeyGenerator.NONE && isTaken(table, key));
      if (key != Int32KeyGenerator.NONE) {
        return key;
      }
    }
    if (slot == NO_SLOT) {
      slot = KeySlots.slotOf(own, known);
    }
    do {
      last = after(last, slot, Objects.requireNonNull(clock));
    } while (table != null && isTaken(table, last));
    isStored = false;
    return last;
  }

  private static long after(long last, int slot, HybridClock clock) {
    long seconds = Math.max(0, (clock.now().ntp64() >>> 32) - EPOCH_SECONDS);
    long first = seconds << KeySlots.BITS | slot;
    if (first > last || last - first > LEAD_SECONDS_MAX << KeySlots.BITS) {
      return first;
    }
    long second = last >> KeySlots.BITS << KeySlots.BITS;
    long next = Math.max(last + 1, second | slot);
    return next < (second | slot) + KeySlots.ROOM ? next : second + (1L << KeySlots.BITS) | slot;
  }

  /// By a key that somebody has given, such as the greatest there is, plus one.
  private boolean isTaken(ReplicatedTable table, long key) {
    Statement row =
        sql.get(
            "SELECT 1 FROM "
                + quoted(table.name())
                + " WHERE "
                + quoted(table.keys().getFirst())
                + " = ?1");
    boolean taken = row.bindLong(1, key).step();
    row.reset();
    return taken;
  }
}
