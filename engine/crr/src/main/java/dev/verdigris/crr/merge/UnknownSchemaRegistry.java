package dev.verdigris.crr.merge;

import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.Change;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Registers the tables and columns that peers have and the local schema lacks, so that their
/// changes can be merged into clocks and shadow storage. It also marks columns whose local type
/// would convert the values that peers write.
///
/// Versions that would exceed the limits are parked.
public final class UnknownSchemaRegistry {
  /// The maximum number of absent tables that no `DROP TABLE` has retired. The generations of one name count once, so that a job
  /// that regularly recreates a table does not reach the limit.
  static final int TABLES_MAX = 1_000;

  /// The maximum number of columns per table, including absent ones.
  static final int COLUMNS_MAX = 4_000;

  private final EngineSql sql;
  private final Tables tables;
  private final ReplicationObjects objects;

  public UnknownSchemaRegistry(EngineSql sql, Tables tables, ReplicationObjects objects) {
    this.sql = sql;
    this.tables = tables;
    this.objects = objects;
  }

  /// Resolves the names of these changes, and [registers][#register] them first if one is unknown.
  public void resolveOrRegister(Merger merger, List<Change> changes) throws UnmergeableException {
    try {
      merger.resolve(changes);
    } catch (UnmergeableException e) {
      if (!e.isUnknownName()) {
        throw e;
      }
      register(changes);
      merger.clearCaches();
      merger.resolve(changes);
    }
  }

  /// Registers everything that these changes need, within the current transaction.
  ///
  /// @throws UnmergeableException if they exceed a limit or conflict with the local schema. Some
  ///     names may have been registered by then
  public void register(List<Change> changes) throws UnmergeableException {
    for (Change change : changes) {
      registerTable(tables.identities().tables().nameOf(change.table()), Merger.keyColumns(change));
    }
    var changedTables = new LinkedHashSet<Integer>();
    var seen = new LinkedHashSet<ColumnName>();
    for (Change change : changes) {
      ReplicatedTable table = tables.findByIdentity(change.table(), Merger.keyColumns(change));
      if (table == null || change.isRow()) {
        continue;
      }
      int column = table.columnWithIdentity(change.column());
      boolean isAltered =
          column >= 0
              && table.hasColumn(column)
              && table.needsShadowStorage(column, change.value())
              && !table.isAltered(column);
      if ((column < 0 || isAltered) && seen.add(new ColumnName(table.id(), change.column()))) {
        if (isAltered) {
          objects.setAltered(table.id(), column);
        } else {
          registerColumn(table, table.columnNames().nameOf(change.column()));
        }
        changedTables.add(table.id());
      }
    }
    tables.load();
    // A table's triggers depend on whether it uses shadow storage. The views are always recreated,
    // because the schema change makes other connections reload.
    for (int id : changedTables) {
      if (tables.byId(id).isPresent()) {
        objects.dropTriggers(tables.byId(id));
        objects.createTriggers(tables.byId(id));
      }
    }
    objects.createViews();
    tables.refresh();
  }

  private record ColumnName(int table, String column) {}

  private void registerTable(String name, int keyColumns) throws UnmergeableException {
    if (tables.find(name, keyColumns) != null) {
      return;
    }
    if (keyColumns == 0) {
      throw new UnmergeableException("empty primary key for table " + name);
    }
    Set<String> absent = tables.all().size() < TABLES_MAX ? Set.of() : absentTables();
    if (absent.size() >= TABLES_MAX
        && !absent.contains(countedAs(tables.identities().tables().identityOf(name), keyColumns))) {
      throw new UnmergeableException(
          "table "
              + name
              + " is unknown, and the limit of "
              + TABLES_MAX
              + " unknown tables has been reached");
    }
    objects.addAbsent(name, keyColumns);
    tables.refresh();
  }

  private Set<String> absentTables() {
    Set<String> dropped = new DropMarks(sql, tables).tables();
    return tables.all().stream()
        .filter(table -> !table.isPresent() && !dropped.contains(table.identity()))
        .map(table -> countedAs(table.identity(), table.keys().size()))
        .collect(Collectors.toSet());
  }

  /// Describes each limit of which at least 80 % is used.
  public List<String> nearLimits() {
    var near = new ArrayList<String>();
    int absent = absentTables().size();
    if (5 * absent >= 4 * TABLES_MAX) {
      near.add(
          absent
              + " of at most "
              + TABLES_MAX
              + " tables are stored that this node's schema does not define");
    }
    for (ReplicatedTable table : tables.all()) {
      int used =
          table.columns().size()
              - Collections.frequency(table.columns(), ReplicationObjects.FREE_COLUMN);
      if (5 * used >= 4 * COLUMNS_MAX) {
        near.add(
            "table "
                + table.name()
                + " has had "
                + used
                + " of at most "
                + COLUMNS_MAX
                + " columns");
      }
    }
    return near;
  }

  private static String countedAs(String identity, int keyColumns) {
    return keyColumns + " " + Identities.initialName(identity);
  }

  private void registerColumn(ReplicatedTable table, String column) throws UnmergeableException {
    if (table.isPresent() && table.keys().contains(column)) {
      throw new UnmergeableException(
          "column "
              + column
              + " is part of the key of table "
              + table.name()
              + " on this node, but not on the node that wrote the change");
    }
    long count = objects.nextColumnId(table.id());
    if (count >= COLUMNS_MAX) {
      throw new UnmergeableException(
          "column "
              + column
              + " of table "
              + table.name()
              + " is unknown, and the table already has "
              + count
              + " columns");
    }
    objects.addColumn(table.id(), count, column, false);
  }
}
