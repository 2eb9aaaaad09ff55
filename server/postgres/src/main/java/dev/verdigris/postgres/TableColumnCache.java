package dev.verdigris.postgres;

import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.catalog.TableColumns;
import dev.verdigris.postgres.sql.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.Schema;
import dev.verdigris.postgres.sql.TableConstraints;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Caches the columns of the tables that a session has referenced, until the schema changes.
///
/// Columns are loaded on the session's thread. Cached entries may be read from any thread.
final class TableColumnCache implements Schema {
  private final Connection committed;
  private final UncommittedTables uncommitted;
  private final Map<String, List<Column>> tables = new ConcurrentHashMap<>();
  private final StoredDefinitions definitions = new StoredDefinitions(this::connection);
  private String searchPath = Schema.EMPTY.searchPath();

  TableColumnCache(Connection committed, UncommittedTables uncommitted) {
    this.committed = committed;
    this.uncommitted = uncommitted;
  }

  private Connection connection() {
    Connection changed = uncommitted.connection();
    return changed == null ? committed : changed;
  }

  /// Clears the cache after a schema change.
  void clear() {
    tables.clear();
    definitions.clear();
  }

  @Override
  public @Nullable CreateTable definition(String table) {
    return definitions.definition(table);
  }

  @Override
  public List<Command.CreateIndex> indexes(String table) {
    return definitions.indexes(table);
  }

  @Override
  public @Nullable String view(String name) {
    return definitions.view(name);
  }

  @Override
  public String searchPath() {
    return searchPath;
  }

  void setSearchPath(String setting) {
    searchPath = setting;
  }

  @Override
  public List<String> views() {
    return definitions.views();
  }

  @Override
  public List<String> tables() {
    return definitions.tables();
  }

  @Override
  public boolean hasObject(String name) {
    return definitions.hasObject(name);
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
      columns = definitions.withKeyType(table, columns);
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
  List<Column> writable(String table) {
    return definitions.withKeyType(table, read(table, "hidden = 0"));
  }

  @Override
  public List<String> uniqueColumns(String table, String constraint) {
    var columns = new ArrayList<String>();
    try (Statement rows =
        connection()
            .cached(
                "SELECT c.name FROM pragma_index_list(?1) i, pragma_index_info(i.name) c WHERE"
                    + " i.\"unique\" AND (i.name = ?2 COLLATE NOCASE OR i.origin = 'pk' AND ?2 = ?1"
                    + " || '_pkey' COLLATE NOCASE) ORDER BY c.seqno")) {
      rows.bindText(1, table).bindText(2, constraint);
      while (rows.step()) {
        columns.add(Objects.requireNonNull(rows.columnText(0)));
      }
    }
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
  @Nullable PgType type(TypeHint hint) {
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
}
