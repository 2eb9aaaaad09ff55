package dev.verdigris.crr.tables;

import dev.verdigris.model.InvariantViolation;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The replicated tables of a database as one connection knows them: those that the schema has, and
/// those that only clocks speak of.
public final class Tables {
  private final EngineSql sql;
  private final SortedMap<String, ReplicatedTable> present = new TreeMap<>();
  private final SortedMap<String, SortedMap<Integer, ReplicatedTable>> byName = new TreeMap<>();
  private final Map<Integer, ReplicatedTable> byId = new TreeMap<>();
  private final Map<Integer, Long> untypedKeys = new TreeMap<>();
  private Map<String, Drawn> shapes = new HashMap<>();
  private long schemaVersion = -1;
  private long firstLife = 1;
  private boolean othersTriggers;
  private boolean newTriggers;
  private boolean conflicts;

  /// What a table is like follows from the statement that makes it. So a change of the schema has
  /// SQLite asked about what it has changed, and not about all tables.
  private record Drawn(String definition, TableShape shape) {}

  /// One of a table as it stands in `__vg_column`.
  private record Column(String name, long state) {}

  public Tables(EngineSql sql) {
    this.sql = sql;
  }

  /// Reads them again if the schema has changed since, as the transaction under way sees it.
  ///
  /// @return whether it has
  public boolean refresh() {
    long current = sql.number("PRAGMA schema_version");
    if (current == schemaVersion) {
      return false;
    }
    load();
    schemaVersion = current;
    return true;
  }

  /// Reads them again if they were forgotten. Enough on the connection that makes the schema, as
  /// no other does; to ask SQLite takes a statement, a fiftieth of a small transaction.
  ///
  /// @return whether they were
  public boolean recall() {
    return schemaVersion < 0 && refresh();
  }

  /// Has the next [#refresh] or [#recall] read them again, as the transaction that changed them
  /// is undone. Reads nothing itself: the database may be the reason for the undoing.
  public void forget() {
    schemaVersion = -1;
  }

  /// Whether triggers that are not ours may fire.
  public boolean haveOthersTriggers() {
    return othersTriggers;
  }

  /// To be told when a client makes a trigger.
  public void expectTriggers() {
    othersTriggers = true;
    newTriggers = true;
  }

  /// Whether [#expectTriggers] was told of one since this was last asked.
  public boolean takeNewTriggers() {
    boolean made = newTriggers;
    newTriggers = false;
    return made;
  }

  /// Whether there is a list of conflicts, though perhaps an empty one.
  public boolean haveConflicts() {
    return conflicts;
  }

  /// See [ReplicatedTable#firstLife]; the same for all tables.
  public long firstLife() {
    return firstLife;
  }

  /// Reads one of them, which has changed or is new.
  public void load(int id) {
    Statement row = sql.get("SELECT name, originals, present FROM __vg_table WHERE id = ?1");
    row.bindLong(1, id).step();
    var bare = bare(id, row, 0);
    row.reset();
    ReplicatedTable before = byId.get(id);
    if (before != null) {
      present.remove(before.name(), before);
    }
    Statement definition =
        sql.get("SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ?1");
    boolean isThere = definition.bindText(1, drawnAs(bare)).step();
    String drawn = isThere ? Objects.requireNonNull(definition.columnText(0)) : "";
    definition.reset();
    Statement rows =
        sql.get("SELECT tbl, name, present FROM __vg_column WHERE tbl = ?1 ORDER BY id");
    add(withColumns(bare, drawn, columns(rows.bindLong(1, id)).getOrDefault(id, List.of())));
  }

  /// Reads them, whether the schema has changed or not.
  public void load() {
    othersTriggers =
        sql.number(
                "SELECT EXISTS(SELECT 1 FROM (SELECT type, name "
                    + "FROM sqlite_schema UNION ALL SELECT type, name FROM sqlite_temp_schema) "
                    + "WHERE type = 'trigger' AND name NOT LIKE '%\\_\\_vg\\_%' ESCAPE '\\')")
            != 0;
    conflicts =
        sql.number(
                "SELECT EXISTS(SELECT 1 FROM sqlite_schema WHERE name = '" + Names.CONFLICTS + "')")
            != 0;
    firstLife =
        sql.number(
            "SELECT ifnull((SELECT value FROM __vg_state WHERE key = '"
                + Layout.FIRST_LIFE
                + "'), 1)");
    present.clear();
    byName.clear();
    byId.clear();
    untypedKeys.clear();
    Statement rows = sql.get("SELECT id, name, originals, present FROM __vg_table ORDER BY id");
    var found = new ArrayList<ReplicatedTable>();
    while (rows.step()) {
      found.add(bare((int) rows.columnLong(0), rows, 1));
    }
    rows.reset();
    Map<String, String> definitions = definitions();
    Map<Integer, List<Column>> columns =
        columns(sql.get("SELECT tbl, name, present FROM __vg_column ORDER BY tbl, id"));
    Map<String, Drawn> before = shapes;
    shapes = new HashMap<>();
    for (ReplicatedTable bare : found) {
      String drawnAs = drawnAs(bare);
      Drawn known = before.get(drawnAs);
      if (known != null) {
        shapes.put(drawnAs, known);
      }
      add(
          withColumns(
              bare,
              definitions.getOrDefault(drawnAs, ""),
              columns.getOrDefault(bare.id(), List.of())));
    }
  }

  private Map<String, String> definitions() {
    Statement rows = sql.get("SELECT name, sql FROM sqlite_schema WHERE type = 'table'");
    var definitions = new HashMap<String, String>();
    while (rows.step()) {
      definitions.put(rows.columnText(0), rows.columnText(1));
    }
    rows.reset();
    return definitions;
  }

  private static Map<Integer, List<Column>> columns(Statement rows) {
    var columns = new HashMap<Integer, List<Column>>();
    while (rows.step()) {
      columns
          .computeIfAbsent((int) rows.columnLong(0), _ -> new ArrayList<>())
          .add(new Column(Objects.requireNonNull(rows.columnText(1)), rows.columnLong(2)));
    }
    rows.reset();
    return columns;
  }

  /// The table that SQLite has for one: of an absent one, that of its clocks.
  private static String drawnAs(ReplicatedTable table) {
    return table.isPresent() ? table.name() : table.clock();
  }

  /// @param first the column with the name, before originals and present
  private static ReplicatedTable bare(int id, Statement row, int first) {
    return new ReplicatedTable(
        id,
        Objects.requireNonNull(row.columnText(first)),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        (int) row.columnLong(first + 1),
        row.columnLong(first + 2) != 0,
        new BitSet(),
        new BitSet(),
        1);
  }

  private void add(ReplicatedTable table) {
    byId.put(table.id(), table);
    byName.computeIfAbsent(table.name(), _ -> new TreeMap<>()).put(table.keys().size(), table);
    if (table.isPresent()) {
      present.put(table.name(), table);
    }
  }

  /// Which columns of the key keep 1.0 as it is, although to SQLite it is the same key as 1: the
  /// first 63, as bits. Asked only of columns that hold such a value.
  public long untypedKeys(int table) {
    return untypedKeys.getOrDefault(table, 0L);
  }

  private ReplicatedTable withColumns(
      ReplicatedTable bare, String definition, List<Column> stored) {
    Drawn known = shapes.get(drawnAs(bare));
    if (known == null || !known.definition().equals(definition)) {
      known = new Drawn(definition, TableShape.of(sql, drawnAs(bare)));
      shapes.put(drawnAs(bare), known);
    }
    TableShape shape = known.shape();
    if (bare.isPresent()) {
      untypedKeys.put(bare.id(), shape.untypedKeys());
    }
    var storages = new ArrayList<Storage>();
    var absent = new BitSet();
    var altered = new BitSet();
    for (Column column : stored) {
      absent.set(storages.size(), column.state() == ReplicationObjects.ABSENT);
      altered.set(storages.size(), column.state() == ReplicationObjects.ALTERED);
      storages.add(
          column.state() == ReplicationObjects.ABSENT
              ? Storage.PLAIN
              : shape.storage(column.name()));
    }
    return new ReplicatedTable(
        bare.id(),
        bare.name(),
        shape.keys(),
        shape.forms(),
        shape.keyAffinities(),
        stored.stream().map(Column::name).toList(),
        storages,
        bare.originals(),
        bare.isPresent(),
        absent,
        altered,
        firstLife);
  }

  /// The table that the schema has under this name, letter for letter; null if there is none.
  public @Nullable ReplicatedTable find(String name) {
    return present.get(name);
  }

  /// The table that peers mean, present or absent; null if nothing was heard of it.
  public @Nullable ReplicatedTable find(String name, int keyColumns) {
    SortedMap<Integer, ReplicatedTable> byKeys = byName.get(name);
    return byKeys == null ? null : byKeys.get(keyColumns);
  }

  /// Whether the schema has one that SQL means by this name.
  public boolean contains(String name) {
    return present.keySet().stream()
        .anyMatch(known -> Names.lowerAscii(known).equals(Names.lowerAscii(name)));
  }

  public ReplicatedTable byId(int id) {
    ReplicatedTable table = byId.get(id);
    if (table == null) {
      throw new InvariantViolation("a table that rows refer to is known");
    }
    return table;
  }

  /// Null if there is none.
  public @Nullable ReplicatedTable findById(int id) {
    return byId.get(id);
  }

  /// Those that the schema has, in the order of their names.
  public Collection<ReplicatedTable> present() {
    return Collections.unmodifiableCollection(present.values());
  }

  /// Absent ones too, in the order of their names.
  public List<ReplicatedTable> all() {
    return byName.values().stream().flatMap(byKeys -> byKeys.values().stream()).toList();
  }
}
