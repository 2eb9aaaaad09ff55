package dev.verdigris.crr.references;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyTable;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Caches the foreign keys that reference replicated tables in the current schema.
public final class References {
  /// The maximum number of columns in a referenced key.
  public static final int COLUMNS_MAX = KeyTable.KEY_COLUMNS_MAX;

  private final EngineSql sql;
  private final Tables tables;
  private final IdentityHashMap<Reference, String> actionStatements = new IdentityHashMap<>();
  private @Nullable Cache cache;

  /// The cached foreign keys.
  ///
  /// @param replicated the foreign keys between replicated tables
  /// @param byChild those foreign keys, by child table
  /// @param byParent those foreign keys, by parent table
  /// @param toDeclaredKeys those foreign keys that reference a declared key
  /// @param haveUpdateActions whether one of the latter has an `ON UPDATE` action
  /// @param referrers the foreign keys from any table to a replicated table
  /// @param existInLocalTables whether a local table has a foreign key to any table
  /// @param selfNullifyingTables see [References#selfNullifyingTables]
  private record Cache(
      List<Reference> replicated,
      Map<String, List<Reference>> byChild,
      Map<String, List<Reference>> byParent,
      List<Reference> toDeclaredKeys,
      boolean haveUpdateActions,
      List<Referrer> referrers,
      boolean existInLocalTables,
      List<String> selfNullifyingTables) {}

  public References(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  /// Clears the cache after a schema change.
  public void invalidate() {
    cache = null;
    actionStatements.clear();
  }

  /// Returns whether there are no foreign keys between replicated tables.
  public boolean isEmpty() {
    return all().isEmpty();
  }

  List<Reference> all() {
    return cache().replicated();
  }

  /// Returns whether a merged update can make SQLite change replicated children. Only a declared
  /// key can be updated by a merge; a change of any other key arrives as a delete and an insert.
  public boolean haveUpdateActions() {
    return cache().haveUpdateActions();
  }

  boolean existInLocalTables() {
    return cache().existInLocalTables();
  }

  List<Reference> toDeclaredKeys() {
    return cache().toDeclaredKeys();
  }

  /// Returns the tables that reference themselves with `ON DELETE SET NULL`.
  List<String> selfNullifyingTables() {
    return cache().selfNullifyingTables();
  }

  List<Reference> ofChild(String table) {
    return cache().byChild().getOrDefault(table, List.of());
  }

  List<Reference> ofParent(String table) {
    return cache().byParent().getOrDefault(table, List.of());
  }

  /// Visits every row whose parent is missing, once per violated foreign key.
  public void forEachOrphan(Consumer<RowKey> action) {
    for (Reference reference : all()) {
      ReplicatedTable child = reference.child();
      sql.query(reference.sql().selectAllMissing())
          .map(row -> child.normalizeKey(SqlValues.read(row, 0, child.keys().size())))
          .forEach(key -> action.accept(new RowKey(child.name(), key)));
    }
  }

  /// Returns the foreign keys that reference a table, including those of local tables.
  List<Referrer> referrers(ReplicatedTable parent) {
    return cache().referrers().stream()
        .filter(referrer -> referrer.parent().name().equals(parent.name()))
        .toList();
  }

  /// See [Reference#actionSql].
  String actionSql(Reference reference) {
    return actionStatements.computeIfAbsent(
        reference,
        _ -> reference.actionSql(defaults(reference.child().name(), reference.columns())));
  }

  /// Returns the default values of the columns, as SQL.
  List<String> defaults(String table, List<String> columns) {
    String query =
        "SELECT ifnull(dflt_value, 'NULL') FROM "
            + "pragma_table_info(?1, 'main') WHERE name = ?2 COLLATE NOCASE";
    return columns.stream()
        .map(column -> sql.query(query, table, column).one(row -> row.requireText(0)))
        .toList();
  }

  private Cache cache() {
    Cache found = cache;
    if (found == null) {
      found = read();
      cache = found;
    }
    return found;
  }

  private Cache read() {
    var referrers = new ArrayList<Referrer>();
    Statement rows =
        sql.get(
            "SELECT t.name, f.\"table\", f.seq, f.\"from\", f.\"to\", f.on_delete, f.on_update FROM"
                + " sqlite_schema t, pragma_foreign_key_list(t.name, 'main') f WHERE t.type ="
                + " 'table' AND t.sql LIKE '%REFERENCES%' ORDER BY t.name, f.id, f.seq DESC");
    var columns = new ArrayList<String>();
    var keys = new ArrayList<@Nullable String>();
    boolean existInLocalTables = false;
    while (rows.step()) {
      columns.addFirst(rows.requireText(3));
      keys.addFirst(rows.columnText(4));
      if (rows.columnLong(2) == 0) {
        String child = rows.requireText(0);
        boolean isLocal = tables.find(child) == null;
        existInLocalTables |= isLocal;
        ReplicatedTable parent = findTable(rows.requireText(1));
        List<String> explicitKeys = keys.stream().filter(Objects::nonNull).toList();
        if (parent != null) {
          referrers.add(
              new Referrer(
                  child,
                  isLocal,
                  columns,
                  parent,
                  explicitKeys.isEmpty() ? parent.keys() : explicitKeys,
                  Reference.Action.of(rows.requireText(5)),
                  Reference.Action.of(rows.requireText(6)) != Reference.Action.KEEP));
        }
        columns.clear();
        keys.clear();
      }
    }
    rows.reset();
    List<Reference> replicated =
        referrers.stream()
            .filter(referrer -> !referrer.isLocal())
            .map(this::inParentKeyOrder)
            .toList();
    return new Cache(
        replicated,
        replicated.stream().collect(Collectors.groupingBy(reference -> reference.child().name())),
        replicated.stream().collect(Collectors.groupingBy(reference -> reference.parent().name())),
        replicated.stream().filter(reference -> reference.parentKey().isDeclared()).toList(),
        referrers.stream()
            .filter(referrer -> !referrer.isLocal() && referrer.hasUpdateAction())
            .anyMatch(referrer -> inParentKeyOrder(referrer).parentKey().isDeclared()),
        List.copyOf(referrers),
        existInLocalTables,
        replicated.stream()
            .filter(reference -> reference.onDelete() == Reference.Action.SET_NULL)
            .filter(reference -> reference.child().name().equals(reference.parent().name()))
            .map(reference -> reference.child().name())
            .toList());
  }

  private @Nullable ReplicatedTable findTable(String name) {
    return tables.present().stream()
        .filter(table -> Names.lowerAscii(table.name()).equals(Names.lowerAscii(name)))
        .findFirst()
        .orElse(null);
  }

  private Reference inParentKeyOrder(Referrer referrer) {
    List<String> declared = referrer.keys().stream().map(Names::lowerAscii).toList();
    ParentKey parentKey = ParentKey.of(sql, referrer.parent(), referrer.keys());
    return new Reference(
        Objects.requireNonNull(tables.find(referrer.child())),
        parentKey.columns().stream()
            .map(key -> referrer.columns().get(declared.indexOf(Names.lowerAscii(key))))
            .toList(),
        referrer.parent(),
        parentKey,
        referrer.onDelete());
  }

  /// Returns whether a column of a replicated table belongs to a foreign key.
  public boolean isForeignKey(String table, String column) {
    return ofChild(table).stream().anyMatch(reference -> reference.columns().contains(column));
  }
}
