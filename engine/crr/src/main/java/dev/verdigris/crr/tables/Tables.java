package dev.verdigris.crr.tables;

import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.verify.InitialLengths;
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

/// One connection's cached descriptions of the replicated tables, both present and absent.
public final class Tables {
  private final EngineSql sql;
  private final SortedMap<String, ReplicatedTable> present = new TreeMap<>();
  private final SortedMap<String, SortedMap<Integer, ReplicatedTable>> byName = new TreeMap<>();
  private final Map<Integer, ReplicatedTable> byId = new TreeMap<>();
  private final Map<Integer, Long> untypedKeys = new TreeMap<>();
  private Map<String, CachedColumns> columnCache = new HashMap<>();
  private Identities identities = Identities.NONE;
  private long schemaVersion = -1;
  private InitialLengths initialLengths = InitialLengths.NONE;
  private InitialLengths knownLengths = InitialLengths.NONE;
  private boolean userTriggers;
  private boolean newTriggers;
  private boolean conflicts;

  /// Caches a table's columns with the `CREATE TABLE` statement that determines them, so that after
  /// a schema change only the changed tables are inspected.
  private record CachedColumns(String definition, TableColumns tableColumns) {}

  /// A row of `__vg_column`.
  private record Column(String name, long state) {}

  public Tables(EngineSql sql) {
    this.sql = sql;
  }

  /// Reloads the tables if the schema version seen by the current transaction has changed.
  ///
  /// @return whether they were reloaded
  public boolean refresh() {
    long current = sql.queryLong("PRAGMA schema_version");
    if (current == schemaVersion) {
      return false;
    }
    load();
    schemaVersion = current;
    return true;
  }

  /// Reloads the tables only if they were invalidated. This suffices on the write connection, the
  /// only one that changes the schema, and saves a statement that costs 2 % of a small transaction.
  ///
  /// @return whether they were reloaded
  public boolean reloadIfInvalidated() {
    return schemaVersion < 0 && refresh();
  }

  /// Forces the next [#refresh] or [#reloadIfInvalidated] to reload, because the transaction that
  /// changed the tables was rolled back. It reads nothing, since a database failure may have caused
  /// the rollback.
  public void invalidate() {
    schemaVersion = -1;
  }

  /// Returns whether user-defined triggers may fire.
  public boolean haveUserTriggers() {
    return userTriggers;
  }

  /// Must be called when a client creates a trigger.
  public void onUserTriggerCreated() {
    userTriggers = true;
    newTriggers = true;
  }

  /// Returns whether [#onUserTriggerCreated] was called since the last call of this method.
  public boolean takeNewTriggers() {
    boolean created = newTriggers;
    newTriggers = false;
    return created;
  }

  /// Returns whether the conflicts table exists. It may be empty.
  public boolean haveConflicts() {
    return conflicts;
  }

  /// Returns the [ReplicatedTable#initialCausalLength] of all tables, including unknown ones.
  public InitialLengths initialLengths() {
    return initialLengths;
  }

  /// See [GcMarks#knownLengths].
  public InitialLengths knownLengths() {
    return knownLengths;
  }

  /// Returns whether a peer has an initial causal length that local inserts do not use yet.
  public boolean haveDeferredLengths() {
    return !knownLengths.equals(initialLengths);
  }

  /// Loads one new or changed table.
  public void load(int id) {
    var header =
        sql.query("SELECT name, originals, present FROM __vg_table WHERE id = ?1", id)
            .one(row -> readHeader(id, row, 0));
    ReplicatedTable before = byId.get(id);
    if (before != null) {
      present.remove(before.name(), before);
    }
    String createSql = Objects.requireNonNullElse(sql.definitionOf(physicalName(header)), "");
    Statement rows =
        sql.get("SELECT tbl, name, present FROM __vg_column WHERE tbl = ?1 ORDER BY id");
    add(withColumns(header, createSql, columns(rows.bindLong(1, id)).getOrDefault(id, List.of())));
  }

  /// Loads all tables, whether or not the schema has changed.
  public void load() {
    userTriggers =
        sql.queryLong(
                "SELECT EXISTS(SELECT 1 FROM (SELECT type, name "
                    + "FROM sqlite_schema UNION ALL SELECT type, name FROM sqlite_temp_schema) "
                    + "WHERE type = 'trigger' AND name NOT LIKE '%\\_\\_vg\\_%' ESCAPE '\\')")
            != 0;
    conflicts = sql.hasTable(Names.CONFLICTS);
    initialLengths = new GcMarks(sql).lengths();
    knownLengths = new GcMarks(sql).knownLengths();
    identities = Identities.load(sql);
    present.clear();
    byName.clear();
    byId.clear();
    untypedKeys.clear();
    List<ReplicatedTable> found =
        sql.query("SELECT id, name, originals, present FROM __vg_table ORDER BY id")
            .map(row -> readHeader((int) row.columnLong(0), row, 1));
    Map<String, String> definitions = definitions();
    Map<Integer, List<Column>> columns =
        columns(sql.get("SELECT tbl, name, present FROM __vg_column ORDER BY tbl, id"));
    Map<String, CachedColumns> before = columnCache;
    columnCache = new HashMap<>();
    for (ReplicatedTable header : found) {
      String physicalName = physicalName(header);
      CachedColumns cached = before.get(physicalName);
      if (cached != null) {
        columnCache.put(physicalName, cached);
      }
      add(
          withColumns(
              header,
              definitions.getOrDefault(physicalName, ""),
              columns.getOrDefault(header.id(), List.of())));
    }
  }

  private Map<String, String> definitions() {
    var definitions = new HashMap<String, String>();
    sql.query("SELECT name, sql FROM sqlite_schema WHERE type = 'table'")
        .forEach(row -> definitions.put(row.columnText(0), row.columnText(1)));
    return definitions;
  }

  private static Map<Integer, List<Column>> columns(Statement rows) {
    var columns = new HashMap<Integer, List<Column>>();
    while (rows.step()) {
      columns
          .computeIfAbsent((int) rows.columnLong(0), _ -> new ArrayList<>())
          .add(new Column(rows.requireText(1), rows.columnLong(2)));
    }
    rows.reset();
    return columns;
  }

  /// Returns the SQLite table that defines the key columns: the table itself or, if it is absent,
  /// its clock table.
  private static String physicalName(ReplicatedTable table) {
    return table.isPresent() ? table.name() : table.clock();
  }

  /// Reads a table without its columns.
  ///
  /// @param first the index of the result column `name`, which `originals` and `present` follow
  private static ReplicatedTable readHeader(int id, Statement row, int first) {
    return new ReplicatedTable(
        id,
        row.requireText(first),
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

  /// Returns a bit mask of the first 63 key columns that store 1.0 unchanged although SQLite treats
  /// it as equal to 1. It is meaningful only for columns that contain such a value.
  public long untypedKeys(int table) {
    return untypedKeys.getOrDefault(table, 0L);
  }

  private ReplicatedTable withColumns(
      ReplicatedTable header, String definition, List<Column> stored) {
    CachedColumns cached = columnCache.get(physicalName(header));
    if (cached == null || !cached.definition().equals(definition)) {
      cached =
          new CachedColumns(definition, TableColumns.of(sql, physicalName(header), definition));
      columnCache.put(physicalName(header), cached);
    }
    TableColumns tableColumns = cached.tableColumns();
    if (header.isPresent()) {
      untypedKeys.put(header.id(), tableColumns.untypedKeys());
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
              : tableColumns.storage(column.name()));
    }
    String identity = identities.tables().identityOf(header.name());
    return new ReplicatedTable(
        header.id(),
        header.name(),
        tableColumns.keys(),
        tableColumns.normalizations(),
        tableColumns.keyAffinities(),
        stored.stream().map(Column::name).toList(),
        storages,
        header.initialColumns(),
        header.isPresent(),
        absent,
        altered,
        initialLengths.of(identity),
        identity,
        identities.columns(identity));
  }

  /// Returns the present table with exactly this name, or null.
  public @Nullable ReplicatedTable find(String name) {
    return present.get(name);
  }

  /// Returns the present or absent table with this name and key length, or null if it is unknown.
  public @Nullable ReplicatedTable find(String name, int keyColumns) {
    SortedMap<Integer, ReplicatedTable> byKeys = byName.get(name);
    return byKeys == null ? null : byKeys.get(keyColumns);
  }

  /// Returns the present or absent table that changes with this table name and key length belong
  /// to, or null if it is unknown.
  public @Nullable ReplicatedTable findByIdentity(String identity, int keyColumns) {
    return find(identities.tables().nameOf(identity), keyColumns);
  }

  public Identities identities() {
    return identities;
  }

  /// Returns whether a present table has this name, ignoring case as SQL does.
  public boolean contains(String name) {
    return present.keySet().stream()
        .anyMatch(cached -> Names.lowerAscii(cached).equals(Names.lowerAscii(name)));
  }

  public ReplicatedTable byId(int id) {
    ReplicatedTable table = byId.get(id);
    if (table == null) {
      throw new InvariantViolationError("a table ID in use must be registered");
    }
    return table;
  }

  /// Returns the table with this ID, or null.
  public @Nullable ReplicatedTable findById(int id) {
    return byId.get(id);
  }

  /// Returns the tables in the local schema, sorted by name.
  public Collection<ReplicatedTable> present() {
    return Collections.unmodifiableCollection(present.values());
  }

  /// Returns all tables, including absent ones, sorted by name.
  public List<ReplicatedTable> all() {
    return byName.values().stream().flatMap(byKeys -> byKeys.values().stream()).toList();
  }
}
