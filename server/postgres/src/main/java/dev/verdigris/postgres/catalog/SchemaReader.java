package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTrigger;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.postgres.Schema;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.SqlNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads a database's schema into [Staging]. It includes all user objects, and excludes the
/// internal objects of SQLite and Verdigris.
final class SchemaReader implements Schema {
  /// The OID of the `public` schema, which contains the user tables.
  static final long PUBLIC = 2200;

  /// The table that holds row count estimates, once `ANALYZE` has run.
  private static final String STATISTICS = "sqlite_stat1";

  /// @param number the 1-based column number
  record Column(int number, String name) {}

  /// @param columns the columns by case-folded name
  /// @param primaryKey the case-folded names of the key columns
  record Table(
      long oid,
      String name,
      boolean view,
      TableDefinition definition,
      Map<String, Column> columns,
      List<String> primaryKey) {
    Column add(String column) {
      var added = new Column(columns.size() + 1, column);
      columns.put(Name.of(column).folded(), added);
      return added;
    }
  }

  /// @param sql null for an index that backs a constraint
  record Item(String type, String name, String table, @Nullable String sql) {}

  private final Connection source;
  private final Staging staging;
  private final Oids oids = new Oids();
  private final Map<String, Table> tables = new LinkedHashMap<>();

  /// The columns of the tables that views read, by case-folded table name.
  private final Map<String, List<Schema.Column>> columnCache = new HashMap<>();

  private SchemaReader(Connection source, Staging staging) {
    this.source = source;
    this.staging = staging;
  }

  static void read(Connection source, Staging staging) {
    var reader = new SchemaReader(source, staging);
    List<Item> items = reader.items();
    reader.relations(items);
    var keys = new KeyReader(source, staging, reader.oids, items);
    for (Table table : reader.tables.values()) {
      if (!table.view()) {
        keys.read(table, reader.tables);
      }
    }
    reader.triggers(items);
  }

  private List<Item> items() {
    Set<String> shadows = shadows();
    var items = new ArrayList<Item>();
    try (Statement rows =
        source.prepare(
            "SELECT type, name, tbl_name, sql"
                + " FROM main.sqlite_schema WHERE name NOT LIKE 'sqlite\\_%' ESCAPE '\\'"
                + " ORDER BY name")) {
      while (rows.step()) {
        String name = String.valueOf(rows.columnText(1));
        if (!SqlNames.isInternal(name) && !shadows.contains(name)) {
          items.add(
              new Item(
                  String.valueOf(rows.columnText(0)),
                  name,
                  String.valueOf(rows.columnText(2)),
                  rows.columnText(3)));
        }
      }
    }
    return items;
  }

  /// Returns the shadow tables in which virtual tables store their data. Only `main` may be
  /// inspected: the attached databases include the catalogs, which cannot be replaced once they
  /// have been read.
  private Set<String> shadows() {
    var names = new HashSet<String>();
    try (Statement rows = source.prepare("PRAGMA main.table_list")) {
      while (rows.step()) {
        if ("shadow".equals(rows.columnText(2))) {
          names.add(String.valueOf(rows.columnText(1)));
        }
      }
    }
    return names;
  }

  private void relations(List<Item> items) {
    Map<String, Long> rowCounts = rowCounts();
    for (Item item : items) {
      boolean view = item.type().equals("view");
      if (!view && !item.type().equals("table")) {
        continue;
      }
      var table =
          new Table(
              oids.assign("relation", item.name()),
              item.name(),
              view,
              TableDefinition.of(view ? null : item.sql()),
              new HashMap<>(),
              new ArrayList<>());
      tables.put(Name.of(table.name()).folded(), table);
      String definition =
          view
                  && item.sql() != null
                  && TableDefinition.parsed(item.sql()) instanceof Command.CreateView created
              ? created.select().sql() + ';'
              : null;
      staging.add(
          "relation",
          table.oid(),
          PUBLIC,
          table.name(),
          view ? "v" : "r",
          view ? 0L : rowCounts.getOrDefault(table.name(), -1L),
          definition);
      if (view) {
        columnsOfView(table);
      } else {
        columns(table);
      }
    }
  }

  private Map<String, Long> rowCounts() {
    var counts = new HashMap<String, Long>();
    try (Statement exists =
        source.prepare("SELECT 1 FROM main.sqlite_schema WHERE name = '" + STATISTICS + "'")) {
      if (!exists.step()) {
        return counts;
      }
    }
    try (Statement rows =
        source.prepare(
            "SELECT tbl, max(CAST(stat AS INTEGER)) FROM main." + STATISTICS + " GROUP BY 1")) {
      while (rows.step()) {
        counts.put(String.valueOf(rows.columnText(0)), rows.columnLong(1));
      }
    }
    return counts;
  }

  private void columns(Table table) {
    record Key(String column, long keyPosition) {}
    var key = new ArrayList<Key>();
    try (Statement rows =
        source.cached(
            "SELECT name, type, \"notnull\", dflt_value, pk, hidden"
                + " FROM pragma_table_xinfo(?1, 'main') WHERE hidden <> 1")) {
      rows.bindText(1, table.name());
      while (rows.step()) {
        String name = String.valueOf(rows.columnText(0));
        ColumnType type = ColumnType.of(String.valueOf(rows.columnText(1)));
        Column column = table.add(name);
        long keyPosition = rows.columnLong(4);
        if (keyPosition > 0) {
          key.add(new Key(Name.of(name).folded(), keyPosition));
        }
        boolean computed = rows.columnLong(5) != 0;
        staging.add(
            "attribute",
            table.oid(),
            column.number(),
            name,
            type.oid(),
            type.modifier(),
            rows.columnLong(2) != 0 || keyPosition > 0,
            computed
                ? table.definition().generated.get(Name.of(name).folded())
                : formatDefault(rows.columnText(3), type),
            computed ? "s" : "");
      }
    }
    key.sort((a, b) -> Long.compare(a.keyPosition(), b.keyPosition()));
    key.forEach(column -> table.primaryKey().add(column.column()));
  }

  /// A view may reference an object that no longer exists. Such a view is listed without columns.
  private void columnsOfView(Table view) {
    try {
      for (Schema.Column column : TableColumns.of(source, view.name(), this)) {
        ColumnType type = ColumnType.of(column.type());
        staging.add(
            "attribute",
            view.oid(),
            view.add(column.name()).number(),
            column.name(),
            type.oid(),
            type.modifier(),
            false,
            null,
            "");
      }
    } catch (SqliteException broken) {
      if (broken.isBusy()) {
        throw broken;
      }
    }
  }

  @Override
  public @Nullable List<Schema.Column> columns(String table) {
    String folded = Name.of(table).folded();
    List<Schema.Column> columns = columnCache.get(folded);
    if (columns == null) {
      columns = TableColumns.of(source, table, this);
      columnCache.put(folded, columns);
    }
    return columns.isEmpty() ? null : columns;
  }

  @Override
  public List<String> uniqueColumns(String table, String constraint) {
    return List.of(); // needed only for write statements
  }

  /// Formats a default as PostgreSQL does. A string literal gets a type cast, which clients rely on
  /// to recognize it.
  private static @Nullable String formatDefault(@Nullable String declared, ColumnType type) {
    if (declared == null) {
      return null;
    }
    if (type.oid() == PgType.BOOL.oid() && (declared.equals("0") || declared.equals("1"))) {
      return declared.equals("1") ? "true" : "false";
    }
    // SQLite treats this as a string
    boolean quoted = declared.startsWith("\"") && declared.length() > 1;
    String sql =
        quoted
            ? SqlNames.literal(declared.substring(1, declared.length() - 1).replace("\"\"", "\""))
            : declared;
    return sql.startsWith("'") ? sql + "::" + Types.format(type.oid(), -1) : sql;
  }

  private void triggers(List<Item> items) {
    for (Item item : items) {
      Table table = tables.get(Name.of(item.table()).folded());
      if (item.type().equals("trigger")
          && table != null
          && item.sql() != null
          && TableDefinition.parsed(item.sql()) instanceof CreateTrigger trigger) {
        staging.add(
            "trigger_",
            oids.assign("trigger", item.name()),
            table.oid(),
            item.name(),
            type(trigger),
            trigger.when() == null ? null : trigger.when().sql(),
            item.sql());
      }
    }
  }

  /// Returns the `pg_trigger.tgtype` bits: row-level, timing and event.
  private static int type(CreateTrigger trigger) {
    int time =
        switch (trigger.time()) {
          case BEFORE -> 2;
          case AFTER -> 0;
          case INSTEAD_OF -> 64;
        };
    return 1
        | time
        | switch (trigger.event()) {
          case INSERT -> 4;
          case DELETE -> 8;
          case UPDATE -> 16;
        };
  }
}
