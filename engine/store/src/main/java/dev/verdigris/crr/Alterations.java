package dev.verdigris.crr;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.conflicts.Uniqueness;
import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.KeyNormalization;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableShape;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/// What a schema does to replicated tables, within the transaction under way.
///
/// Nothing that a peer may still ask for is forgotten. What leaves the schema goes to the attic and
/// keeps its clocks; there it is merged, served and, if the schema has it again, brought back. So
/// clocks do not depend on the schema, and replicas of different schemas still agree on them.
public final class Alterations {
  /// The name under which a table is made anew, until it takes the place of the old one.
  public static final String REBUILT = Names.TABLE_PREFIX + "rebuilt";

  /// How many columns the key of a table may have.
  ///
  /// @param columns those beside the key, and those of the key that have a collation
  public static int keyColumnsMax(int columns) {
    return TableSql.keyColumnsMax(columns);
  }

  private final EngineSql sql;
  private final Tables tables;
  private final ReplicationObjects shapes;
  private final ShadowValueRestorer attic;
  private final Conflicts conflicts;
  private final Uniqueness uniqueness;

  Alterations(
      EngineSql sql,
      Tables tables,
      Sites sites,
      ReplicationObjects shapes,
      Conflicts conflicts,
      Uniqueness uniqueness) {
    this.sql = sql;
    this.tables = tables;
    this.shapes = shapes;
    this.attic = new ShadowValueRestorer(sql, sites, conflicts);
    this.conflicts = conflicts;
    this.uniqueness = uniqueness;
  }

  /// To be called after what a schema does to one table, when others follow.
  public void proceed() {
    tables.refresh();
  }

  /// To be called after all that a schema does: what depends on all tables is made anew once.
  public void finish() {
    shapes.views();
    tables.refresh();
  }

  /// Begins to replicate a table that has been created. Rows that it has are noted as touched by
  /// the local transaction under way. If the table was absent until now, its rows come out of the
  /// attic, and then it must have none of its own.
  public void replicate(String name) {
    TableShape shape = TableShape.of(sql, name);
    ReplicatedTable absent = tables.find(name, shape.keys().size());
    if (absent == null) {
      begin(name, shape);
    } else {
      bringBack(absent, shape);
    }
  }

  private void begin(String name, TableShape shape) {
    int id = shapes.addTable(name, shape.keys().size(), shape.columns().size(), true);
    addColumns(id, 0, shape.columns());
    findAltered(id, name);
    tables.load(id);
    ReplicatedTable table = tables.byId(id);
    var tableSql = new TableSql(table);
    exec(tableSql.createClock());
    exec(tableSql.backfill());
    shapes.arm(table);
  }

  private void bringBack(ReplicatedTable absent, TableShape shape) {
    for (String key : shape.keys()) {
      if (absent.columns().contains(key) && !shape.columns().contains(key)) {
        throw new Unalterable(
            "peers write column '"
                + key
                + "' of table '"
                + absent.name()
                + "', which is part of its key here: give the table another name, or the "
                + "key that it has there");
      }
    }
    requireForms(absent, shape);
    if (hasRow(absent.name()) && hasRow(absent.clock())) {
      throw new Unalterable(
          "table '"
              + absent.name()
              + "' exists with rows that are not "
              + "replicated, while rows of peers wait for a table of that name: rename it, "
              + "apply the schema, and insert its rows again");
    }
    var columns = new ArrayList<>(shape.columns());
    absent.columns().stream()
        .filter(column -> !shape.columns().contains(column))
        .forEach(columns::add);
    var stillAbsent = new BitSet();
    stillAbsent.set(shape.columns().size(), columns.size());
    var mayBeAltered = new BitSet();
    mayBeAltered.set(0, shape.columns().size());
    var table =
        new ReplicatedTable(
            absent.id(),
            absent.name(),
            shape.keys(),
            shape.forms(),
            shape.keyAffinities(),
            columns,
            columns.stream().map(shape::storage).toList(),
            shape.columns().size(),
            true,
            stillAbsent,
            mayBeAltered,
            absent.firstLife());
    exec(new TableSql(table).createClock());
    makeListIfUnique(table.name());
    attic.bringBack(absent, table);
    exec("DROP TABLE " + quoted(absent.clock()));
    shapes.setTable(table.id(), table.originals(), true);
    shapes.dropColumns(table.id());
    for (int column = 0; column < columns.size(); column++) {
      shapes.addColumn(table.id(), column, columns.get(column), table.hasColumn(column));
    }
    findAltered(table.id(), table.name());
    if (hasRow(table.name()) && !hasRow(table.clock())) {
      exec(new TableSql(table).backfill());
    }
    tables.load(table.id());
    uniqueness.settle(table.name());
    shapes.arm(tables.byId(table.id()));
  }

  /// Peers without the collation or the type would have written keys that can name no row here.
  private void requireForms(ReplicatedTable absent, TableShape shape) {
    for (int i = 0; i < shape.keys().size(); i++) {
      KeyNormalization form = shape.forms().get(i);
      Affinity affinity = shape.keyAffinities().get(i);
      if (form == KeyNormalization.EXACT && affinity == Affinity.NONE) {
        continue;
      }
      String key = quoted(absent.keys().get(i));
      try (Statement row =
          sql.connection()
              .prepare(
                  "SELECT "
                      + key
                      + " FROM "
                      + quoted(absent.clock())
                      + " WHERE "
                      + form.of(key)
                      + " IS NOT "
                      + key
                      + " OR "
                      + affinity.function()
                      + "("
                      + key
                      + ") LIMIT 1")) {
        if (row.step()) {
          throw new Unalterable(
              "peers have written the key "
                  + row.columnText(0)
                  + " into table '"
                  + absent.name()
                  + "', whose key has another "
                  + "collation or type there: give the table another name, or the key "
                  + "that it has there");
        }
      }
    }
  }

  private boolean hasRow(String table) {
    try (Statement row = sql.connection().prepare("SELECT 1 FROM " + quoted(table) + " LIMIT 1")) {
      return row.step();
    }
  }

  /// Writes down which columns may have originals in the attic.
  ///
  /// @return whether any may
  private boolean findAltered(int table, String name) {
    return shapes.findAltered(
        table, makeListIfUnique(name).stream().map(UniqueKey::standIn).toList());
  }

  private List<UniqueKey> makeListIfUnique(String table) {
    List<UniqueKey> uniques = UniqueKeys.of(sql, table);
    if (!uniques.isEmpty()) {
      conflicts.create();
    }
    return uniques;
  }

  /// Makes or drops an index. If a unique one has rows with the same values, one of them has them
  /// and the others are listed as conflicts.
  public void index(String table, String statement) {
    ReplicatedTable indexed = Objects.requireNonNull(tables.find(table));
    List<UniqueKey> before = UniqueKeys.of(sql, table);
    try {
      exec(statement);
    } catch (SqliteException e) {
      if (!e.isOfUnique()) {
        throw e;
      }
      conflicts.create();
      UniqueKey wanted = wanted(table, statement, before);
      withoutTriggers(indexed, () -> uniqueness.makeRoom(table, wanted));
      exec(statement);
    }
    if (!UniqueKeys.of(sql, table).equals(before)) {
      withoutTriggers(
          tables.byId(indexed.id()),
          () -> {
            findAltered(indexed.id(), table);
            tables.load(indexed.id());
            uniqueness.adapt(table, before);
          });
    }
  }

  /// The unique key that a statement would add.
  private UniqueKey wanted(String table, String statement, List<UniqueKey> before) {
    try (Connection scratch = Connection.openMemory();
        var of = new EngineSql(scratch)) {
      Statement rows =
          sql.get(
              "SELECT sql FROM sqlite_schema WHERE tbl_name = ?1 "
                  + "AND type IN ('table', 'index') AND sql IS NOT NULL ORDER BY type DESC");
      rows.bindText(1, table);
      while (rows.step()) {
        scratch.exec(Objects.requireNonNull(rows.columnText(0)));
      }
      rows.reset();
      scratch.exec(statement);
      return UniqueKeys.of(of, table).stream()
          .filter(
              unique ->
                  before.stream().noneMatch(known -> known.columns().equals(unique.columns())))
          .findFirst()
          .orElseThrow();
    }
  }

  /// Does something to the rows of a table that no trigger hears of.
  private void withoutTriggers(ReplicatedTable table, Runnable work) {
    Map<String, String> triggers = triggersOfOthers(table);
    triggers.keySet().forEach(trigger -> exec("DROP TRIGGER " + quoted(trigger)));
    shapes.disarm(table);
    work.run();
    triggers.values().forEach(this::exec);
    shapes.arm(tables.byId(table.id())); // last, so that ours fire first
  }

  private void addColumns(int table, int from, List<String> names) {
    for (int i = 0; i < names.size(); i++) {
      shapes.addColumn(table, (long) from + i, names.get(i), true);
    }
  }

  /// Takes in the columns that a table has got since. What is in the attic for them is brought
  /// back; no other row is touched.
  public void widened(ReplicatedTable table) {
    shapes.disarm(table);
    takeIn(table);
    uniqueness.settle(table.name());
    shapes.arm(tables.byId(table.id()));
  }

  /// Writes down which columns there are now, and brings back the values of those that return.
  private void takeIn(ReplicatedTable table) {
    List<String> now = TableShape.of(sql, table.name()).columns();
    var back = new ArrayList<Integer>();
    for (int column = 0; column < table.columns().size(); column++) {
      boolean present = now.contains(table.columns().get(column));
      if (present != table.hasColumn(column)) {
        shapes.setColumn(table.id(), column, present);
        if (present) {
          back.add(column);
        }
      }
    }
    var added = new ArrayList<>(now);
    added.removeAll(table.columns());
    addColumns(table.id(), table.columns().size(), added);
    tables.load(table.id());
    if (!back.isEmpty()) {
      Map<String, String> triggers = triggersOfOthers(table);
      triggers.keySet().forEach(trigger -> exec("DROP TRIGGER " + quoted(trigger)));
      back.forEach(column -> attic.bringBack(tables.byId(table.id()), column));
      triggers.values().forEach(this::exec);
    }
    if (findAltered(table.id(), table.name()) || table.hasAltered()) {
      tables.load(table.id());
    }
  }

  /// Makes a table anew with other columns but the same key. Values of columns that stay are
  /// carried over as the new definitions have them, and so are the clocks; a column that is new
  /// or was never written is what [ImplicitDefault] says. Its indexes are gone then.
  ///
  /// @param create the statement that creates the table under a given name
  /// @throws Unalterable if rows do not fit
  public void rebuild(ReplicatedTable table, Function<String, String> create) {
    exec(create.apply(REBUILT));
    TableShape shape = TableShape.of(sql, REBUILT);
    for (int column = 0; column < table.columns().size(); column++) {
      if (table.hasColumn(column) && !shape.columns().contains(table.columns().get(column))) {
        exec(new TableSql(table).moveToAttic(column));
      }
    }
    boolean isUnique = !makeListIfUnique(REBUILT).isEmpty();
    uniqueness.forget(table.name());
    exec(new TableSql(table).copyRows(REBUILT, shape, ImplicitDefault.of(sql, REBUILT), isUnique));
    if (isUnique) {
      attic.copyOthers(table, REBUILT, shape);
      conflicts.rename(REBUILT, table.name());
    }
    requireSameKeys(table);
    for (int column = 0; column < table.columns().size(); column++) {
      if (shape.columns().contains(table.columns().get(column)) && table.hasColumn(column)) {
        attic.retype(table, column, shape.storage(table.columns().get(column)));
      }
    }
    Collection<String> triggers = triggersOfOthers(table).values();
    shapes.disarm(table);
    shapes.dropViews();
    exec("DROP TABLE " + quoted(table.name()));
    rename(REBUILT, table.name());
    takeIn(table);
    uniqueness.settle(table.name());
    triggers.forEach(this::exec);
    shapes.arm(tables.byId(table.id())); // last, so that ours fire first
  }

  /// A key that turns into another by its column's new type would name another row on peers.
  private void requireSameKeys(ReplicatedTable table) {
    String keys =
        table.keys().stream()
            .map(key -> quoted(key) + ", typeof(" + quoted(key) + ")")
            .collect(Collectors.joining(", "));
    try (Statement row =
        sql.connection()
            .prepare(
                "SELECT "
                    + keys
                    + " FROM "
                    + quoted(table.name())
                    + " EXCEPT SELECT "
                    + keys
                    + " FROM "
                    + REBUILT)) {
      if (row.step()) {
        throw new Unalterable(
            "the key "
                + row.columnText(0)
                + " of table '"
                + table.name()
                + "' would turn into another value: create a table of another name");
      }
    }
  }

  /// What makes them, by their names. They do not fire for what a schema change does.
  private Map<String, String> triggersOfOthers(ReplicatedTable table) {
    var triggers = new LinkedHashMap<String, String>();
    try (Statement rows =
        sql.connection()
            .prepare(
                "SELECT name, sql FROM sqlite_schema "
                    + "WHERE type = 'trigger' AND tbl_name = ?1 COLLATE NOCASE")) {
      rows.bindText(1, table.name());
      while (rows.step()) {
        String name = Objects.requireNonNull(rows.columnText(0));
        if (!Names.keepsClocks(name)) {
          triggers.put(name, Objects.requireNonNull(rows.columnText(1)));
        }
      }
    }
    return triggers;
  }

  /// Gives a column another name. To peers that is another column, which the local transaction
  /// under way writes; what was written to the former one goes to the attic.
  ///
  /// @param rename the statement that does it to the table
  public void renameColumn(ReplicatedTable table, String from, String to, String rename) {
    int former = table.columns().indexOf(from);
    int known = table.columns().indexOf(to);
    if (former >= 0) {
      exec(new TableSql(table).moveToAttic(former));
    }
    if (known >= 0) { // it is written anew
      exec("DELETE FROM __vg_attic WHERE tbl = " + table.id() + " AND col = " + known);
    }
    shapes.disarm(table);
    shapes.dropViews();
    exec(rename);
    if (table.keys().contains(from)) {
      exec(
          "ALTER TABLE "
              + quoted(table.clock())
              + " RENAME COLUMN "
              + quoted(from)
              + " TO "
              + quoted(to));
    }
    takeIn(table);
    ReplicatedTable renamed = tables.byId(table.id());
    if (former >= 0) {
      exec(new TableSql(renamed).writeColumn(renamed.columns().indexOf(to), former));
    }
    shapes.arm(renamed);
  }

  /// Takes a table out of the schema. All its rows go to the attic.
  public void drop(ReplicatedTable table) {
    uniqueness.forget(table.name());
    for (int column = 0; column < table.columns().size(); column++) {
      if (table.hasColumn(column)) {
        exec(new TableSql(table).moveToAttic(column));
      }
    }
    withdraw(table);
    exec("DROP TABLE " + quoted(table.name()));
  }

  /// Leaves a table to this node alone, with all its rows, which the local transaction under way
  /// deletes for peers.
  public void leave(ReplicatedTable table) {
    uniqueness.forget(table.name());
    exec(new TableSql(table).leaveRows());
    exec("DELETE FROM __vg_attic WHERE tbl = " + table.id());
    withdraw(table);
  }

  /// From now on only clocks speak of a table.
  private void withdraw(ReplicatedTable table) {
    for (int column = 0; column < table.columns().size(); column++) {
      shapes.setColumn(table.id(), column, false);
    }
    shapes.disarm(table);
    shapes.dropViews();
    rename(table.clock(), Names.clockOfAbsent(table.id()));
    shapes.setTable(table.id(), table.originals(), false);
    tables.load(table.id());
  }

  /// Gives a table a key of another length. The rows under their old keys go to the attic, where
  /// peers with the old key still reach them; under the new keys they are written anew, by the
  /// local transaction under way.
  ///
  /// @param create the statement that creates the table under a given name
  /// @throws Unalterable if rows do not fit, or two would have the same key
  public void rekey(ReplicatedTable table, Function<String, String> create) {
    exec(create.apply(REBUILT));
    TableShape shape = TableShape.of(sql, REBUILT);
    var values = new LinkedHashMap<String, String>();
    List<String> before = allColumns(table.name());
    Map<String, ImplicitDefault> unwritten = ImplicitDefault.of(sql, REBUILT);
    for (String name : shape.all()) {
      ImplicitDefault otherwise = Objects.requireNonNull(unwritten.get(name));
      if (before.contains(name)) {
        String written = new TableSql(table).written(name);
        values.put(
            name,
            shape.storage(name).isRequired()
                ? "ifnull(" + written + ", t." + quoted(name) + ")"
                : written);
      } else if (!shape.keys().contains(name) && !otherwise.isDefault()) {
        values.put(name, otherwise.value());
      }
    }
    exec(
        "INSERT INTO "
            + REBUILT
            + "("
            + quotedList(values.keySet())
            + ") SELECT "
            + String.join(", ", values.values())
            + new TableSql(table).fromClockAndRow()
            + " WHERE t."
            + quoted(table.keys().getFirst())
            + " IS NOT NULL");
    Collection<String> triggers = triggersOfOthers(table).values();
    drop(table);
    if (tables.find(table.name(), shape.keys().size()) == null) {
      rename(REBUILT, table.name());
      replicate(table.name());
    } else {
      exec(create.apply(table.name()));
      replicate(table.name());
      makeEqualToRebuilt(table.name(), shape);
      exec("DROP TABLE " + REBUILT);
    }
    triggers.forEach(this::exec);
    shapes.armLast();
  }

  private List<String> allColumns(String table) {
    Statement rows = sql.get("SELECT name FROM pragma_table_xinfo(?1, 'main')");
    rows.bindText(1, table);
    var names = new ArrayList<String>();
    while (rows.step()) {
      names.add(Objects.requireNonNull(rows.columnText(0)));
    }
    rows.reset();
    return names;
  }

  /// By local writes, which peers hear of.
  private void makeEqualToRebuilt(String table, TableShape shape) {
    String keys = quotedList(shape.keys());
    String match =
        shape.keys().stream()
            .map(key -> "r." + quoted(key) + " = " + quoted(table) + "." + quoted(key))
            .collect(Collectors.joining(" AND "));
    exec(
        "DELETE FROM "
            + quoted(table)
            + " WHERE NOT EXISTS (SELECT 1 FROM "
            + REBUILT
            + " r WHERE "
            + match
            + ")");
    List<String> all = shape.all();
    String update =
        shape.columns().isEmpty()
            ? "NOTHING"
            : "UPDATE SET "
                + shape.columns().stream()
                    .map(column -> quoted(column) + " = excluded." + quoted(column))
                    .collect(Collectors.joining(", "));
    exec(
        "INSERT INTO "
            + quoted(table)
            + "("
            + quotedList(all)
            + ") SELECT "
            + quotedList(all)
            + " FROM "
            + REBUILT
            + " WHERE true ON CONFLICT("
            + keys
            + ") DO "
            + update);
  }

  private static String quotedList(Collection<String> names) {
    return names.stream().map(Names::quoted).collect(Collectors.joining(", "));
  }

  /// Renames a table in the old manner, in which SQLite leaves triggers and views of others
  /// alone: they name the table that will have this name in the end.
  public void rename(String from, String to) {
    exec("PRAGMA legacy_alter_table = ON");
    try {
      exec("ALTER TABLE " + quoted(from) + " RENAME TO " + quoted(to));
    } finally {
      exec("PRAGMA legacy_alter_table = OFF");
    }
  }

  private void exec(String statement) {
    sql.connection().exec(statement);
  }
}
