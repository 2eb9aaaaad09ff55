package dev.verdigris.live.plan;

import dev.verdigris.sql.Name;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A snapshot of table definitions.
public final class Catalog implements dev.verdigris.sql.resolver.Catalog {
  /// The columns of `json_each` and `json_tree`.
  private static final List<String> JSON_COLUMNS =
      List.of("key", "value", "type", "atom", "id", "parent", "fullkey", "path");

  /// Matches a view that only lists columns of a table, optionally after a comment.
  private static final Pattern PLAIN_VIEW =
      Pattern.compile("CREATE VIEW \\S+ AS (?:/\\*[^*]*\\*/ )?SELECT ([\\w, ]+) FROM (\\w+)");

  private final Map<String, Table> tables;

  private Catalog(Map<String, Table> tables) {
    this.tables = tables;
  }

  /// @param names the tables to read, each of which must have a primary key
  public static Catalog read(Connection connection, Collection<String> names) {
    var tables = new HashMap<String, Table>();
    for (String name : names) {
      tables.put(Name.of(name).folded(), Table.read(connection, name));
    }
    return new Catalog(tables);
  }

  /// Returns a catalog in which `view` is another name of `table`, if the view is defined as
  /// that table's first columns. Otherwise returns this catalog.
  public Catalog withSynonym(Connection connection, String view, String table) {
    Table target = find(table);
    String definition =
        connection
            .query("SELECT sql FROM sqlite_schema WHERE type = 'view' AND name = ?1", view)
            .text();
    Matcher parts = PLAIN_VIEW.matcher(definition == null ? "" : definition);
    if (target == null || !parts.matches() || !parts.group(2).equals(target.name())) {
      return this;
    }
    List<String> selected = List.of(parts.group(1).split(", "));
    List<Column> columns = target.columns().stream().limit(selected.size()).toList();
    if (!selected.equals(columns.stream().map(Column::name).toList())) {
      return this;
    }
    var extended = new HashMap<>(tables);
    extended.put(
        Name.of(view).folded(), new Table(target.name(), columns, target.keys(), target.rowid()));
    return new Catalog(extended);
  }

  /// Returns the table names as the schema spells them.
  List<String> names() {
    return tables.values().stream().map(Table::name).distinct().toList();
  }

  /// @param name matched case-insensitively
  @Nullable Table find(String name) {
    return tables.get(Name.of(name).folded());
  }

  @Override
  public @Nullable Relation relation(@Nullable String schema, String name) {
    Catalog.Table table = schema == null || Name.of(schema).is("main") ? find(name) : null;
    if (table != null) {
      return new Relation(
          "main", table.columns.stream().map(Column::name).toList(), List.of(), table.rowid);
    }
    return switch (Name.of(name).folded()) {
      case "json_each", "json_tree" ->
          new Relation("main", JSON_COLUMNS, List.of("json", "root"), null);
      default -> null;
    };
  }

  /// @param name the name as the schema spells it
  /// @param columns the columns in the order of `SELECT *`
  /// @param keys the primary key columns, in key order
  /// @param rowid the column that is an alias for the rowid, or `rowid` if there is none
  record Table(String name, List<Column> columns, List<String> keys, String rowid) {
    private static Table read(Connection connection, String name) {
      var columns = new ArrayList<Column>();
      var keys = new TreeMap<Long, String>();
      String rowidColumn = "rowid";
      boolean isStrict = isStrict(connection, name);
      try (Statement rows =
          connection.prepare(
              "SELECT name, type, pk, "
                  + "\"notnull\" FROM pragma_table_xinfo(?1) WHERE hidden <> 1 ORDER BY cid")) {
        rows.bindText(1, name);
        while (rows.step()) {
          String column = Objects.requireNonNull(rows.columnText(0));
          String type = Objects.requireNonNull(rows.columnText(1));
          String collation = connection.collation(name, column);
          Affinity affinity =
              isStrict && type.equalsIgnoreCase("ANY") ? Affinity.NONE : Affinity.of(type);
          columns.add(new Column(column, affinity, collation, rows.columnLong(3) != 0));
          if (rows.columnLong(2) > 0) {
            keys.put(rows.columnLong(2), column);
            rowidColumn = type.equalsIgnoreCase("INTEGER") ? column : rowidColumn;
          }
        }
      }
      return new Table(
          name,
          List.copyOf(columns),
          List.copyOf(keys.values()),
          keys.size() == 1 ? rowidColumn : "rowid");
    }

    private static boolean isStrict(Connection connection, String name) {
      try (Statement row =
          connection.prepare("SELECT strict FROM pragma_table_list(?1) WHERE schema = 'main'")) {
        return row.bindText(1, name).step() && row.columnLong(0) != 0;
      }
    }

    @Nullable Column find(String column) {
      Name wanted = Name.of(column);
      return columns.stream().filter(one -> wanted.is(one.name())).findFirst().orElse(null);
    }
  }

  record Column(String name, Affinity affinity, String collation, boolean notNull) {
    /// Returns whether only identical strings are equal.
    boolean binary() {
      return collation.equalsIgnoreCase("BINARY");
    }
  }

  /// The type affinity of a column. Every affinity except [#NONE] stores a number in one canonical
  /// form, so a column cannot contain both 1 and 1.0.
  ///
  /// Sources: sqlite.org/datatype3.html, section 3.
  enum Affinity {
    INTEGER,
    TEXT,
    REAL,
    NUMERIC,
    NONE;

    static Affinity of(String declared) {
      String type = declared.toUpperCase(Locale.ROOT);
      if (type.contains("INT")) {
        return INTEGER;
      }
      if (type.contains("CHAR") || type.contains("CLOB") || type.contains("TEXT")) {
        return TEXT;
      }
      if (type.isEmpty() || type.contains("BLOB")) {
        return NONE;
      }
      boolean real = type.contains("REAL") || type.contains("FLOA") || type.contains("DOUB");
      return real ? REAL : NUMERIC;
    }
  }
}
