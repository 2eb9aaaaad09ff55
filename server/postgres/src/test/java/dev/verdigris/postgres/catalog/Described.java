package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.functions.Functions;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.postgres.PostgresCommand;
import dev.verdigris.sql.postgres.PostgresSql;
import dev.verdigris.sql.postgres.Schema;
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

/// A database with its catalogs, to be asked in PostgreSQL's SQL.
final class Described implements AutoCloseable, Schema {
  static final Path FOLDER = Path.of("src/test/resources/catalog");

  private final Connection connection = Connection.openMemory();

  Described(String schema) {
    connection.exec(schema);
    Functions.register(connection);
    Catalogs.register(connection, new Ann());
    new Catalogs().attachTo(connection);
  }

  /// One with the tables of `schema.sql`.
  static Described shop() {
    try {
      return new Described(Files.readString(FOLDER.resolve("schema.sql")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The rows, with ` | ` between the values.
  List<String> ask(String sql) {
    if (!(PostgresSql.read(sql, this).getFirst() instanceof PostgresCommand.Run query)) {
      throw new IllegalArgumentException(sql);
    }
    var answer = new ArrayList<String>();
    try (Statement rows = connection.prepare(query.sql())) {
      while (rows.step()) {
        var row = new StringJoiner(" | ");
        for (int i = 0; i < rows.columnCount(); i++) {
          row.add(String.valueOf(rows.columnText(i)).replaceAll("\\s+", " "));
        }
        answer.add(row.toString().stripTrailing());
      }
    }
    return answer;
  }

  /// The types of the columns of a query over catalogs.
  List<PgType> types(String sql) {
    try (Statement query = connection.prepare(sql)) {
      return IntStream.range(0, query.columnCount())
          .mapToObj(
              column ->
                  Catalogs.typeOf(
                      query.columnDatabase(column),
                      String.valueOf(query.columnDeclaredType(column))))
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
    return columns.isEmpty() ? null : columns;
  }

  @Override
  public List<String> unique(String table, String constraint) {
    return List.of();
  }

  @Override
  public void close() {
    connection.close();
  }

  /// A session of ann.
  record Ann() implements SessionFacts {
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
      // nobody asks for it
    }
  }
}
