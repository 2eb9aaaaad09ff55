package dev.verdigris.postgres;

import dev.verdigris.postgres.Portal.Started;
import dev.verdigris.postgres.copy.CopyColumn;
import dev.verdigris.postgres.copy.CopyOptions;
import dev.verdigris.postgres.copy.CopyReader;
import dev.verdigris.postgres.copy.CopyWriter;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.wire.Incoming;
import dev.verdigris.postgres.wire.Outgoing;
import dev.verdigris.sql.postgres.PostgresCommand.CopyIn;
import dev.verdigris.sql.postgres.PostgresCommand.CopyOut;
import dev.verdigris.sql.postgres.Schema;
import dev.verdigris.store.LocalSession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// `COPY`: many rows in one stream, either way.
final class Copying {
  private final Incoming in;
  private final Outgoing out;
  private final int messageBytesMax;
  private final Path folder;
  private final KnownTables tables;
  private final Interruption interruption;
  private final Transaction transaction;
  private final Executor executor;

  /// @param folder for what is too much for the memory
  Copying(
      Incoming in,
      Outgoing out,
      int messageBytesMax,
      Path folder,
      KnownTables tables,
      Interruption interruption,
      Transaction transaction,
      Executor executor) {
    this.in = in;
    this.out = out;
    this.messageBytesMax = messageBytesMax;
    this.folder = folder;
    this.tables = tables;
    this.interruption = interruption;
    this.transaction = transaction;
    this.executor = executor;
  }

  // To the client.

  Started start(CopyOut copy, Portal asked) {
    CopyOptions options = CopyOptions.of(copy.options(), false);
    var writers = new ArrayList<CopyWriter>(1);
    var query = new Portal(copy.query(), asked.parameters(), Formats.TEXT, null);
    Started started =
        executor.start(
            copy.query(),
            query,
            false,
            columns -> {
              writers.add(
                  new CopyWriter(
                      options,
                      columns.stream()
                          .map(column -> new CopyColumn(column.name(), column.type()))
                          .toList()));
              return writers.getLast()::row;
            });
    Rows rows =
        new Rows() {
          @Override
          public long send(Outgoing to, long max) throws IOException {
            begin(to, 'H', options, started.columns().size());
            writers.getLast().begin(to);
            long sent = started.rows().send(to, Long.MAX_VALUE);
            writers.getLast().end(to);
            to.begin('c').end();
            return sent;
          }

          @Override
          public void close() {
            started.rows().close();
          }
        };
    return new Started(List.of(), Formats.TEXT, rows, "COPY", true);
  }

  private static void begin(Outgoing to, char kind, CopyOptions options, int columns)
      throws IOException {
    int format = options.format() == CopyOptions.Format.BINARY ? 1 : 0;
    to.begin(kind).int8(format).int16(columns);
    for (int i = 0; i < columns; i++) {
      to.int16(format);
    }
    to.end();
  }

  // From the client.

  Started start(CopyIn copy) throws IOException {
    executor.requireRight("INSERT");
    CopyOptions options = CopyOptions.of(copy.options(), true);
    List<CopyColumn> columns = columns(copy);
    String insert =
        "INSERT INTO "
            + copy.insert()
            + " VALUES ("
            + String.join(", ", Collections.nCopies(columns.size(), "?"))
            + ")";
    try (var data = new CopyData(folder)) {
      begin(out, 'G', options, columns.size());
      out.flush();
      receive(data);
      return Started.done("COPY " + insert(copy, options, columns, insert, data));
    }
  }

  private List<CopyColumn> columns(CopyIn copy) {
    List<Schema.Column> known = tables.writable(copy.table());
    if (known.isEmpty()) {
      throw new PgError("42P01", "no such table: " + copy.table());
    }
    if (copy.columns().isEmpty()) {
      return known.stream()
          .map(column -> new CopyColumn(column.name(), PgType.ofDeclared(column.type())))
          .toList();
    }
    return copy.columns().stream()
        .map(
            name ->
                known.stream()
                    .filter(column -> column.name().equalsIgnoreCase(name))
                    .findFirst()
                    .map(column -> new CopyColumn(name, PgType.ofDeclared(column.type())))
                    .orElseThrow(
                        () ->
                            new PgError(
                                "42703", "table " + copy.table() + " has no column named " + name)))
        .toList();
  }

  /// Takes what comes until the client says that it is all.
  private void receive(CopyData data) throws IOException {
    while (true) {
      char kind = in.next(messageBytesMax);
      if (interruption.isDue()) {
        throw interruption.error();
      }
      switch (kind) {
        case 'd' -> {
          data.add(in.array(), in.position(), in.remaining());
          in.skip(in.remaining());
        }
        case 'c' -> {
          return;
        }
        case 'f' -> throw new PgError(SqlStates.CANCELED, "COPY from stdin failed: " + in.string());
        case 'H', 'S' -> {} // drivers send them ahead
        case 0 -> throw new ClientGone(new IOException("the connection ended within COPY"));
        default ->
            throw new PgError(
                SqlStates.PROTOCOL_VIOLATION,
                "unexpected message type"
                    + " 0x"
                    + Integer.toHexString(kind)
                    + " during COPY from stdin");
      }
    }
  }

  private long insert(
      CopyIn copy, CopyOptions options, List<CopyColumn> columns, String insert, CopyData data) {
    var gathering = new CopyRows.Gathering();
    var inserted = new long[1];
    var readers = new ArrayList<CopyReader>(1);
    var reader =
        new CopyReader(
            options,
            copy.table(),
            columns,
            LocalSession.ROW_BYTES_MAX,
            values -> {
              gathering.add(new CopyRows.Row(values, readers.getFirst().where()));
              if (gathering.isFull()) {
                inserted[0] += transaction.write(gathering.take(insert), false);
              }
            });
    readers.add(reader);
    data.read(reader::take);
    reader.end();
    return inserted[0] + transaction.write(gathering.take(insert), false);
  }
}
