package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.catalog.SessionInfo;
import dev.verdigris.postgres.sql.PostgresSql;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.ValueWriter;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.GenerateSeries;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs PostgreSQL-dialect SQL in a private database that has the catalogs and all functions,
/// without a server.
final class SqlRunner implements AutoCloseable {
  private static final int MESSAGE_HEAD_BYTES = 5;

  private final Connection connection;

  SqlRunner(Path directory) {
    connection = Connection.open(directory.resolve("a.db"), OpenMode.READ_WRITE_CREATE);
    connection.exec("PRAGMA journal_mode = WAL");
    connection.exec(
        """
        CREATE TABLE users (id INTEGER PRIMARY KEY NOT NULL, name TEXT);
        CREATE TABLE orders (id INTEGER PRIMARY KEY NOT NULL, total REAL, paid BOOLEAN,
            placed TIMESTAMP, user_id INTEGER REFERENCES users (id), CHECK (total > 0));
        CREATE INDEX orders_placed ON orders (placed, total DESC);
        CREATE VIEW paid AS SELECT * FROM orders WHERE paid;
        """);
    connection.createTableFunction("generate_series", new GenerateSeries());
    Functions.register(connection);
    Catalogs.register(connection, new FixedSession());
    new Catalogs().attachTo(connection);
  }

  /// Returns the statements of a resource, one per line.
  static List<String> lines(String resource) {
    try (InputStream in = SqlRunner.class.getResourceAsStream("/" + resource)) {
      return new String(Objects.requireNonNull(in, resource).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("-- "))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the rows of the last statement in `text` as a client would receive them, such as
  /// `1|NULL`.
  List<String> rows(String text) {
    var rows = new ArrayList<String>();
    for (PostgresCommand command : PostgresSql.read(text, Schema.EMPTY)) {
      var run = (Run) command;
      rows.clear();
      try (Statement row = connection.prepare(run.sql())) {
        while (row.step()) {
          rows.add(formatRow(row, run.outputs()));
        }
      }
    }
    return rows;
  }

  /// Like [#rows], but cancels the statement as soon as it starts.
  List<String> rowsCancelled(String text) {
    connection.stopWhen(() -> true);
    try {
      return rows(text);
    } finally {
      connection.stopWhen(null);
    }
  }

  private static String formatRow(Statement row, List<Output> outputs) {
    var values = new ArrayList<String>();
    for (int i = 0; i < row.columnCount(); i++) {
      PgType type = outputs.size() == row.columnCount() ? type(outputs.get(i).type()) : null;
      values.add(value(row, i, type == null ? PgType.TEXT : type));
    }
    return String.join("|", values);
  }

  private static @Nullable PgType type(TypeHint hint) {
    return switch (hint) {
      case TypeHint.Named(String name) -> PgType.ofName(name);
      case TypeHint.ArrayOf(TypeHint of) -> {
        PgType element = type(of);
        yield element == null ? null : element.arrayType();
      }
      case TypeHint.OfColumn _, TypeHint.OfParameter _, TypeHint.Unknown _ -> null;
    };
  }

  private static String value(Statement row, int column, PgType type) {
    var bytes = new ByteArrayOutputStream();
    var out = new MessageWriter(bytes);
    try {
      out.begin('D');
      ValueWriter.write(out, row, column, type, false);
      out.end();
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ByteBuffer message = ByteBuffer.wrap(bytes.toByteArray()).position(MESSAGE_HEAD_BYTES);
    return message.getInt() < 0 ? "NULL" : StandardCharsets.UTF_8.decode(message).toString();
  }

  @Override
  public void close() {
    connection.close();
  }

  private record FixedSession() implements SessionInfo {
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
      return true;
    }

    @Override
    public Instant serverStart() {
      return Instant.EPOCH;
    }

    @Override
    public @Nullable String setting(String name) {
      return null;
    }

    @Override
    public void set(String name, String value, boolean local) {}
  }
}
