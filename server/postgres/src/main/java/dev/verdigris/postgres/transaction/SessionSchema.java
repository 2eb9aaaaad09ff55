package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.catalog.TableColumns;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.SqlNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The schema as one session sees it, cached until it changes.
///
/// Confined to the session's thread, except that any thread may call [#type].
public final class SessionSchema implements Schema {
  private final Connection committed;
  private final UncommittedTables uncommitted;
  private final Map<String, List<Column>> tables = new ConcurrentHashMap<>();
  private final Map<String, Optional<CreateTable>> definitions = new HashMap<>();
  private final Map<String, List<Command.CreateIndex>> indexes = new HashMap<>();
  private final Map<String, List<String>> views = new HashMap<>();
  private String searchPath = Schema.EMPTY.searchPath();

  public SessionSchema(Connection committed, UncommittedTables uncommitted) {
    this.committed = committed;
    this.uncommitted = uncommitted;
  }

  private Connection connection() {
    Connection changed = uncommitted.connection();
    return changed == null ? committed : changed;
  }

  /// Clears the cache after a schema change.
  public void clear() {
    tables.clear();
    definitions.clear();
    indexes.clear();
    views.clear();
  }

  @Override
  public @Nullable CreateTable definition(String table) {
    return definitions
        .computeIfAbsent(
            Name.folded(table),
            _ ->
                query("sql", "type = 'table' AND name = ?1 COLLATE NOCASE", table).stream()
                    .map(Sql::parse)
                    .filter(CreateTable.class::isInstance)
                    .map(CreateTable.class::cast)
                    .findFirst())
        .orElse(null);
  }

  @Override
  public List<Command.CreateIndex> indexes(String table) {
    return indexes.computeIfAbsent(
        Name.folded(table),
        _ ->
            query("sql", "type = 'index' AND sql NOTNULL AND tbl_name = ?1 COLLATE NOCASE", table)
                .stream()
                .map(sql -> (Command.CreateIndex) Sql.parse(sql))
                .toList());
  }

  @Override
  public @Nullable String view(String name) {
    List<String> found =
        views.computeIfAbsent(
            Name.folded(name),
            _ -> query("sql", "type = 'view' AND name = ?1 COLLATE NOCASE", name));
    return found.isEmpty() ? null : found.getFirst();
  }

  @Override
  public List<String> views() {
    return query("name", "type = ?1", "view").stream()
        .filter(name -> !SqlNames.isInternal(name))
        .toList();
  }

  @Override
  public List<String> tables() {
    return query(
        "name", "type = 'table' AND name NOT GLOB 'sqlite_*' AND name NOT GLOB ?1", "*__vg_*");
  }

  @Override
  public boolean hasObject(String name) {
    return !query("name", "type <> 'trigger' AND name = ?1 COLLATE NOCASE", name).isEmpty();
  }

  @Override
  public String searchPath() {
    return searchPath;
  }

  public void setSearchPath(String setting) {
    searchPath = setting;
  }

  @Override
  public @Nullable List<Column> columns(String table) {
    List<Column> catalog = Catalogs.columns(table);
    if (catalog != null) {
      return catalog;
    }
    List<Column> columns = tables.get(folded(table));
    // a view's computed columns get their types from its base tables, so those are loaded first
    if (columns == null) {
      List<Column> resolved = TableColumns.of(connection(), table, this);
      columns = resolved.isEmpty() ? read(table, "hidden <> 1") : resolved;
      columns = withKeyType(table, columns);
      tables.put(folded(table), columns);
    }
    return columns.isEmpty() ? null : columns;
  }

  /// Reads only the `main` database. The attached catalogs are excluded, because they must be
  /// refreshed for every statement that references them.
  private List<Column> read(String table, String condition) {
    var columns = new ArrayList<Column>();
    try (Statement rows =
        connection()
            .cached(
                "SELECT name, type FROM pragma_table_xinfo(?1, 'main') WHERE "
                    + condition
                    + " ORDER BY cid")) {
      rows.bindText(1, table);
      while (rows.step()) {
        columns.add(
            new Column(
                Objects.requireNonNull(rows.columnText(0)),
                Objects.requireNonNullElse(rows.columnText(1), "")));
      }
    }
    return List.copyOf(columns);
  }

  /// Returns the writable columns of a table, or an empty list if the table does not exist.
  public List<Column> writable(String table) {
    return withKeyType(table, read(table, "hidden = 0"));
  }

  /// Returns a table's columns with the exact type of a generated key, which SQLite reports as
  /// `INTEGER`.
  private List<Column> withKeyType(String table, List<Column> columns) {
    CreateTable definition =
        columns.stream().anyMatch(column -> column.type().equals("INTEGER"))
            ? definition(table)
            : null;
    if (definition == null) {
      return columns;
    }
    var typed = new ArrayList<>(columns);
    for (ColumnDefinition key : definition.columns()) {
      if (GeneratedDefault.isInt4Key(key)) {
        typed.replaceAll(column ->
            key.name().is(column.name())
                ? new Column(column.name(), ColumnTypes.declaration(key))
                : column);
      }
    }
    return List.copyOf(typed);
  }

  @Override
  public List<String> uniqueColumns(String table, String constraint) {
    List<String> columns =
        strings(
            "SELECT c.name FROM pragma_index_list(?1) i, pragma_index_info(i.name) c WHERE"
                + " i.\"unique\" AND (i.name = ?2 COLLATE NOCASE OR i.origin = 'pk' AND ?2 = ?1"
                + " || '_pkey' COLLATE NOCASE) ORDER BY c.seqno",
            table,
            constraint);
    if (columns.isEmpty() && constraint.equalsIgnoreCase(table + "_pkey")) {
      CreateTable definition = definition(table);
      if (definition != null) {
        TableConstraints.primaryKey(definition).forEach(column -> columns.add(column.text()));
      }
    }
    return columns;
  }

  /// Resolves a type hint to the type reported to the client.
  ///
  /// @return null if the type is unknown
  public @Nullable PgType type(TypeHint hint) {
    return switch (hint) {
      case TypeHint.Named(String name) -> PgType.ofName(name);
      case TypeHint.OfColumn(String table, String column) ->
          tables.getOrDefault(folded(table), List.of()).stream()
              .filter(each -> each.name().equalsIgnoreCase(column))
              .map(each -> PgType.ofDeclared(each.type()))
              .findFirst()
              .orElse(null);
      case TypeHint.ArrayOf(TypeHint element) -> {
        PgType type = type(element);
        if (type == null && element instanceof TypeHint.Named) {
          type = PgType.TEXT; // an enum
        }
        yield type == null ? null : type.arrayType();
      }
      case TypeHint.OfParameter _, TypeHint.Unknown _ -> null;
    };
  }

  private static String folded(String table) {
    return table.toLowerCase(Locale.ROOT);
  }

  private List<String> query(String column, String condition, String argument) {
    return strings(
        "SELECT " + column + " FROM main.sqlite_schema WHERE " + condition + " ORDER BY name",
        argument);
  }

  /// Returns the first column of a query's rows.
  private List<String> strings(String sql, String... arguments) {
    var values = new ArrayList<String>();
    try (Statement rows = connection().cached(sql)) {
      for (int i = 0; i < arguments.length; i++) {
        rows.bindText(i + 1, arguments[i]);
      }
      while (rows.step()) {
        values.add(Objects.requireNonNull(rows.columnText(0)));
      }
    }
    return values;
  }
}
