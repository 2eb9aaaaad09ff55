package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.functions.Functions;
import dev.verdigris.postgres.sql.PostgresSql;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A database with its catalogs that can be queried in PostgreSQL's dialect.
final class CatalogFixture implements AutoCloseable, Schema {
  static final Path DIRECTORY = Path.of("src/test/resources/catalog");

  private final Connection connection = Connection.openMemory();

  CatalogFixture(String schema) {
    connection.exec(schema);
    Functions.register(connection);
    Catalogs.register(connection, new AnnSession());
    new Catalogs().attachTo(connection);
  }

  /// Creates a database with the tables of `schema.sql`.
  static CatalogFixture shop() {
    try {
      return new CatalogFixture(Files.readString(DIRECTORY.resolve("schema.sql")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the rows, with ` | ` between the values.
  List<String> query(String sql) {
    if (!(PostgresSql.read(sql, this).getFirst() instanceof PostgresCommand.Run query)) {
      throw new IllegalArgumentException(sql);
    }
    var result = new ArrayList<String>();
    try (Statement rows = connection.prepare(query.sql())) {
      while (rows.step()) {
        var row = new StringJoiner(" | ");
        for (int i = 0; i < rows.columnCount(); i++) {
          row.add(String.valueOf(rows.columnText(i)).replaceAll("\\s+", " "));
        }
        result.add(row.toString().stripTrailing());
      }
    }
    return result;
  }

  /// Returns the column types of a catalog query.
  List<PgType> types(String sql) {
    try (Statement query = connection.prepare(sql)) {
      return IntStream.range(0, query.columnCount())
          .mapToObj(column ->
              Catalogs.typeOf(
                  query.columnDatabase(column), String.valueOf(query.columnDeclaredType(column))))
          .toList();
    }
  }

  @Override
  public @Nullable List<Column> columns(String table) {
    var columns = new ArrayList<Column>();
    try (Statement rows = connection.cached("SELECT name, type FROM pragma_table_xinfo(?1)")) {
      rows.bindText(1, table);
      while (rows.step()) {
        columns.add(
            new Column(String.valueOf(rows.columnText(0)), String.valueOf(rows.columnText(1))));
      }
    }
    return columns.isEmpty() ? Catalogs.columns(table) : columns;
  }

  @Override
  public List<String> uniqueColumns(String table, String constraint) {
    return List.of();
  }

  @Override
  public void close() {
    connection.close();
  }

  /// A session of the user `ann`.
  record AnnSession() implements SessionInfo {
    @Override
    public String database() {
      return "shop";
    }

    @Override
    public String user() {
      return "ann";
    }

    @Override
    public int processId() {
      return 7;
    }

    @Override
    public boolean mayWrite() {
      return false;
    }

    @Override
    public Instant serverStart() {
      return Instant.EPOCH;
    }

    @Override
    public @Nullable String setting(String name) {
      return name.equals("application_name") ? "till" : null;
    }

    @Override
    public void set(String name, String value, boolean local) {
      // No test changes a setting.
    }
  }
}
