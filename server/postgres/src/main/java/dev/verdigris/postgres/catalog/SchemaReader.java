package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.CreateTrigger;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Name;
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
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads a database's schema into [Staging]. It includes all user objects, and excludes the
/// internal objects of SQLite and Verdigris.
final class SchemaReader implements Schema {

  /// The table that holds row count estimates, once `ANALYZE` has run.
  private static final String STATISTICS = "sqlite_stat1";

  /// @param number the 1-based column number
  record Column(int number, String name, ColumnType type) {}

  /// @param name the name in SQLite
  /// @param columns the columns by case-folded name
  /// @param primaryKey the case-folded names of the key columns
  record Table(
      long oid,
      String name,
      ObjectName objectName,
      boolean view,
      TableDefinition definition,
      Map<String, Column> columns,
      List<String> primaryKey) {
    Column add(String column, ColumnType type) {
      var added = new Column(columns.size() + 1, column, type);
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

  private final List<Item> items;
  private final UserObjects objects;

  private SchemaReader(Connection source, Staging staging) {
    this.source = source;
    this.staging = staging;
    this.items = items();
    this.objects = new UserObjects(items, oids, staging);
  }

  static void read(Connection source, Staging staging) {
    var reader = new SchemaReader(source, staging);
    reader.relations();
    var keys = new KeyReader(source, staging, reader.oids, reader.items);
    for (Table table : reader.tables.values()) {
      if (!table.view()) {
        keys.read(table, reader.tables);
      }
    }
    reader.triggers();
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
        // Every node has the view of hosts, and migration tools would take it for part of the
        // schema.
        boolean isHosts =
            name.equals(SqlNames.HOSTS_VIEW)
                && String.valueOf(rows.columnText(3)).endsWith(SqlNames.HOSTS);
        if (!SqlNames.isInternal(name) && !shadows.contains(name) && !isHosts) {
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

  private void relations() {
    Map<String, Long> rowCounts = rowCounts();
    var viewSources = new HashMap<Long, List<Name>>();
    for (Item item : items) {
      boolean view = item.type().equals("view");
      if (!view && !item.type().equals("table") || UserObjects.isRepresentation(item.name())) {
        continue;
      }
      var table =
          new Table(
              oids.assign("relation", item.name()),
              item.name(),
              objects.name(item.name()),
              view,
              TableDefinition.of(view ? null : item.sql()),
              new HashMap<>(),
              new ArrayList<>());
      tables.put(Name.of(table.name()).folded(), table);
      ViewDefinition query = view ? ViewDefinition.of(item.sql(), this::exists) : null;
      String definition = query == null ? null : Style.all(query::print);
      if (query != null) {
        viewSources.put(table.oid(), query.relations());
      }
      staging.add(
          "relation",
          table.oid(),
          objects.schemaOid(table.objectName()),
          table.objectName().name(),
          view ? "v" : "r",
          view ? 0L : rowCounts.getOrDefault(table.name(), -1L),
          definition);
      if (view) {
        columnsOfView(table);
      } else {
        columns(table);
      }
    }
    viewSources.forEach((view, sources) ->
        sources.stream()
            .map(name -> tables.get(name.folded()))
            .filter(Objects::nonNull)
            .forEach(read -> staging.add("view_source", view, read.oid())));
  }

  private boolean exists(String name) {
    return items.stream().anyMatch(item -> item.name().equalsIgnoreCase(name));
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
    var key = new TreeMap<Long, String>();
    var required = new HashSet<Column>();
    try (Statement rows =
        source.cached(
            "SELECT name, type, \"notnull\", pk FROM pragma_table_xinfo(?1, 'main')"
                + " WHERE hidden <> 1")) {
      rows.bindText(1, table.name());
      while (rows.step()) {
        String name = String.valueOf(rows.columnText(0));
        if (name.equals(HiddenKey.COLUMN)) {
          continue;
        }
        ColumnDefinition parsed = table.definition().columns.get(Name.folded(name));
        String declaration =
            parsed == null ? String.valueOf(rows.columnText(1)) : ColumnTypes.declaration(parsed);
        Column column = table.add(name, objects.type(declaration));
        if (rows.columnLong(3) > 0) {
          key.put(rows.columnLong(3), Name.folded(name));
        }
        if (rows.columnLong(2) != 0 || rows.columnLong(3) > 0) {
          required.add(column);
        }
      }
    }
    table.primaryKey().addAll(key.values());
    table.primaryKey().addAll(table.definition().declaredKey);
    for (Column column : table.columns().values()) {
      attribute(table, column, required.contains(column));
    }
  }

  private void attribute(Table table, Column column, boolean required) {
    String folded = Name.folded(column.name());
    Expression computed = table.definition().generated.get(folded);
    Expression value = computed != null ? computed : table.definition().defaults.get(folded);
    GeneratedDefault.Kind generation = generation(table, folded);
    String printed = null;
    if (generation != GeneratedDefault.Kind.NONE) {
      ObjectName sequence = ownedSequence(table, column, generation);
      if (generation == GeneratedDefault.Kind.SERIAL) {
        printed =
            Style.all(style -> "nextval(" + SqlNames.literal(style.name(sequence)) + "::regclass)");
      }
    } else if (value != null && !value.sql().equalsIgnoreCase("NULL")) {
      printed = Style.all(style -> new ExpressionPrinter(table, style).print(value, column.type()));
    }
    staging.add(
        "attribute",
        table.oid(),
        column.number(),
        column.name(),
        column.type().oid(),
        column.type().modifier(),
        required,
        printed,
        computed == null ? "" : "s",
        switch (generation) {
          case IDENTITY_ALWAYS -> "a";
          case IDENTITY_BY_DEFAULT -> "d";
          case SERIAL, NONE -> "";
        });
  }

  /// A column whose values are generated, but whose definition does not record how the client
  /// declared that, is reported as an identity column.
  private GeneratedDefault.Kind generation(Table table, String column) {
    ColumnDefinition parsed = table.definition().columns.get(column);
    if (parsed == null) {
      return GeneratedDefault.Kind.NONE;
    }
    GeneratedDefault.Kind declared = GeneratedDefault.kind(parsed);
    if (declared != null) {
      return declared;
    }
    boolean isGenerated =
        parsed.constraints().stream().anyMatch(GeneratedDefault::is)
            || table.primaryKey().equals(List.of(column)) && isKeyRowid(table);
    return isGenerated ? GeneratedDefault.Kind.IDENTITY_BY_DEFAULT : GeneratedDefault.Kind.NONE;
  }

  private boolean isKeyRowid(Table table) {
    try (Statement index =
        source.cached("SELECT 1 FROM pragma_index_list(?1, 'main') WHERE origin = 'pk'")) {
      return !index.bindText(1, table.name()).step();
    }
  }

  /// Adds the sequence that PostgreSQL would have for a generated column. Nodes share no counter,
  /// so it exists only in the catalogs.
  private ObjectName ownedSequence(Table table, Column column, GeneratedDefault.Kind generation) {
    ObjectName owner = table.objectName();
    var name = new ObjectName(owner.schema(), owner.derived(column.name(), "seq"));
    staging.add(
        "sequence",
        oids.assign("relation", name.qualified()),
        objects.schemaOid(name),
        name.name(),
        column.type().oid(),
        1,
        table.oid(),
        column.number(),
        generation == GeneratedDefault.Kind.SERIAL ? "a" : "i",
        Style.all(_ ->
            "SELECT max(%s) FROM main.%s"
                .formatted(Name.inQuotes(column.name()).sql(), Name.inQuotes(table.name()).sql())));
    return name;
  }

  /// A view may reference an object that no longer exists. Such a view is listed without columns.
  private void columnsOfView(Table view) {
    try {
      for (Schema.Column column : TableColumns.of(source, view.name(), this)) {
        if (column.name().equals(HiddenKey.COLUMN)) {
          continue;
        }
        ColumnType type = objects.type(column.type());
        staging.add(
            "attribute",
            view.oid(),
            view.add(column.name(), type).number(),
            column.name(),
            type.oid(),
            type.modifier(),
            false,
            null,
            "",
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
      columns =
          TableColumns.of(source, table, this).stream()
              .map(column -> withKeyType(table, column))
              .toList();
      columnCache.put(folded, columns);
    }
    return columns.isEmpty() ? null : columns;
  }

  private Schema.Column withKeyType(String table, Schema.Column column) {
    if (!column.type().equals("INTEGER")) {
      return column;
    }
    return items.stream()
        .filter(item -> item.type().equals("table") && item.name().equalsIgnoreCase(table))
        .map(item -> TableDefinition.of(item.sql()).columns.get(Name.folded(column.name())))
        .filter(Objects::nonNull)
        .map(parsed -> new Schema.Column(column.name(), ColumnTypes.declaration(parsed)))
        .findFirst()
        .orElse(column);
  }

  @Override
  public List<String> uniqueColumns(String table, String constraint) {
    return List.of(); // needed only for write statements
  }

  private void triggers() {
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
            Style.all(_ -> String.valueOf(item.sql())));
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
