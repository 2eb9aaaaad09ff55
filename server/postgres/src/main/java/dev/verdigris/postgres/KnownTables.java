package dev.verdigris.postgres;

import dev.verdigris.postgres.catalog.TableColumns;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.postgres.PostgresCommand.TypeHint;
import dev.verdigris.sql.postgres.Schema;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The columns of tables that a session has named, as long as the schema stays what it is.
///
/// Read on the session's thread; what is known already can be asked for on any.
final class KnownTables implements Schema {
  private final Connection committed;
  private final UncommittedTables uncommitted;
  private final Map<String, List<Column>> tables = new ConcurrentHashMap<>();

  KnownTables(Connection committed, UncommittedTables uncommitted) {
    this.committed = committed;
    this.uncommitted = uncommitted;
  }

  private Connection connection() {
    Connection changed = uncommitted.connection();
    return changed == null ? committed : changed;
  }

  /// The schema has changed.
  void forget() {
    tables.clear();
  }

  @Override
  public @Nullable List<Column> columns(String table) {
    List<Column> columns = tables.get(folded(table));
    if (columns == null) { // what a view computes is told by the tables it reads: these first
      List<Column> own = TableColumns.of(connection(), table, this);
      columns = own.isEmpty() ? read(table, "hidden <> 1") : own;
      tables.put(folded(table), columns);
    }
    return columns.isEmpty() ? null : columns;
  }

  /// Not of the catalogs, which are attached: who names one of their tables has to be shown them
  /// as they are now.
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

  /// The columns of a table that can be written; none if there is no such table.
  List<Column> writable(String table) {
    return read(table, "hidden = 0");
  }

  @Override
  public List<String> unique(String table, String constraint) {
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
      columns.addAll(rowNumber(table));
    }
    return columns;
  }

  /// The key of a table whose key is the row's number, for which there is no index.
  private List<String> rowNumber(String table) {
    try (Statement rows =
        connection().cached("SELECT name FROM pragma_table_info(?1) WHERE pk > 0")) {
      rows.bindText(1, table);
      return rows.step() ? List.of(Objects.requireNonNull(rows.columnText(0))) : List.of();
    }
  }

  /// What a value is announced as, as far as that is known.
  ///
  /// @return null if it is not
  @Nullable PgType type(TypeHint hint) {
    return switch (hint) {
      case TypeHint.Named(String name) -> PgType.ofName(name);
      case TypeHint.Like(String table, String column) ->
          tables.getOrDefault(folded(table), List.of()).stream()
              .filter(each -> each.name().equalsIgnoreCase(column))
              .map(each -> PgType.ofDeclared(each.type()))
              .findFirst()
              .orElse(null);
      case TypeHint.ArrayOf(TypeHint element) -> {
        PgType type = type(element);
        yield type == null ? null : type.arrayType();
      }
      case TypeHint.OfParameter _, TypeHint.Unknown _ -> null;
    };
  }

  private static String folded(String table) {
    return table.toLowerCase(Locale.ROOT);
  }
}
