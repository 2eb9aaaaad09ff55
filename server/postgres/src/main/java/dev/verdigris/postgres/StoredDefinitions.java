package dev.verdigris.postgres;

import dev.verdigris.postgres.sql.ColumnTypes;
import dev.verdigris.postgres.sql.Schema;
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
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the table definitions that a session sees, and caches them until [#clear]. Confined to the
/// session's thread.
final class StoredDefinitions {
  private final Supplier<Connection> connection;
  private final Map<String, Optional<CreateTable>> tables = new HashMap<>();

  private final Map<String, List<Command.CreateIndex>> indexes = new HashMap<>();
  private final Map<String, List<String>> views = new HashMap<>();

  StoredDefinitions(Supplier<Connection> connection) {
    this.connection = connection;
  }

  void clear() {
    tables.clear();
    indexes.clear();
    views.clear();
  }

  /// See [Schema#definition].
  @Nullable CreateTable definition(String table) {
    String folded = Name.folded(table);
    if (!tables.containsKey(folded)) {
      List<String> found = query("sql", "type = 'table' AND name = ?1 COLLATE NOCASE", table);
      tables.put(
          folded,
          found.stream()
              .map(Sql::parse)
              .filter(CreateTable.class::isInstance)
              .map(CreateTable.class::cast)
              .findFirst());
    }
    return Objects.requireNonNull(tables.get(folded)).orElse(null);
  }

  /// See [Schema#indexes].
  List<Command.CreateIndex> indexes(String table) {
    return indexes.computeIfAbsent(
        Name.folded(table),
        _ ->
            query("sql", "type = 'index' AND sql NOTNULL AND tbl_name = ?1 COLLATE NOCASE", table)
                .stream()
                .map(sql -> (Command.CreateIndex) Sql.parse(sql))
                .toList());
  }

  /// See [Schema#view].
  @Nullable String view(String name) {
    List<String> found =
        views.computeIfAbsent(
            Name.folded(name),
            _ -> query("sql", "type = 'view' AND name = ?1 COLLATE NOCASE", name));
    return found.isEmpty() ? null : found.getFirst();
  }

  /// See [Schema#views].
  List<String> views() {
    return query("name", "type = ?1", "view").stream()
        .filter(name -> !SqlNames.isInternal(name))
        .toList();
  }

  /// See [Schema#tables].
  List<String> tables() {
    return query(
        "name", "type = 'table' AND name NOT GLOB 'sqlite_*' AND name NOT GLOB ?1", "*__vg_*");
  }

  /// See [Schema#hasObject].
  boolean hasObject(String name) {
    return !query("name", "type <> 'trigger' AND name = ?1 COLLATE NOCASE", name).isEmpty();
  }

  /// Returns a table's columns with the exact type of a generated key, which SQLite reports as
  /// `INTEGER`.
  List<Schema.Column> withKeyType(String table, List<Schema.Column> columns) {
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
        typed.replaceAll(
            column ->
                key.name().is(column.name())
                    ? new Schema.Column(column.name(), ColumnTypes.declaration(key))
                    : column);
      }
    }
    return List.copyOf(typed);
  }

  private List<String> query(String column, String condition, String argument) {
    var values = new ArrayList<String>();
    try (Statement rows =
        connection
            .get()
            .cached(
                "SELECT "
                    + column
                    + " FROM main.sqlite_schema WHERE "
                    + condition
                    + " ORDER BY name")) {
      rows.bindText(1, argument);
      while (rows.step()) {
        values.add(Objects.requireNonNull(rows.columnText(0)));
      }
    }
    return values;
  }
}
