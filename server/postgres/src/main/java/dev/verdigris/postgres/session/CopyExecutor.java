package dev.verdigris.postgres.session;

import dev.verdigris.postgres.backend.Interruption;
import dev.verdigris.postgres.copy.CopyColumn;
import dev.verdigris.postgres.copy.CopyOptions;
import dev.verdigris.postgres.copy.CopyReader;
import dev.verdigris.postgres.copy.CopyWriter;
import dev.verdigris.postgres.error.ClientDisconnectedException;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.functions.IsoIntervals;
import dev.verdigris.postgres.functions.TypedFunctions;
import dev.verdigris.postgres.rows.Column;
import dev.verdigris.postgres.rows.Formats;
import dev.verdigris.postgres.rows.Rows;
import dev.verdigris.postgres.session.Portal.Execution;
import dev.verdigris.postgres.sql.CopyInserts;
import dev.verdigris.postgres.sql.command.PostgresCommand.CopyIn;
import dev.verdigris.postgres.sql.command.PostgresCommand.CopyOut;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.postgres.transaction.CopyRows;
import dev.verdigris.postgres.transaction.SessionSchema;
import dev.verdigris.postgres.transaction.Transaction;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.wire.MessageReader;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.store.LocalSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/// Executes `COPY FROM STDIN` and `COPY TO STDOUT`.
final class CopyExecutor {
  private final MessageReader in;
  private final MessageWriter out;
  private final int messageBytesMax;
  private final Path spillDirectory;
  private final SessionSchema tables;
  private final Interruption interruption;
  private final Transaction transaction;
  private final Executor executor;
  private final Variables variables;

  /// @param spillDirectory where data that does not fit in memory is buffered
  CopyExecutor(
      MessageReader in,
      MessageWriter out,
      int messageBytesMax,
      Path spillDirectory,
      SessionSchema tables,
      Interruption interruption,
      Transaction transaction,
      Executor executor,
      Variables variables) {
    this.in = in;
    this.out = out;
    this.messageBytesMax = messageBytesMax;
    this.spillDirectory = spillDirectory;
    this.tables = tables;
    this.interruption = interruption;
    this.transaction = transaction;
    this.executor = executor;
    this.variables = variables;
  }

  // Starts `COPY TO`, which sends rows to the client.

  Execution start(CopyOut copy, Portal portal) {
    CopyOptions options = CopyOptions.of(copy.options(), false);
    ZoneId zone = executor.timeZone();
    var writers = new ArrayList<CopyWriter>(1);
    var query = new Portal(copy.query(), portal.parameters(), Formats.TEXT, null);
    Execution execution =
        executor.start(
            copy.query(),
            query,
            false,
            columns -> {
              if (variables.hasIsoIntervals()
                  && options.format() != CopyOptions.Format.BINARY
                  && columns.stream().map(Column::type).anyMatch(IsoIntervals::appliesTo)) {
                throw new PgException(
                    SqlStates.NOT_SUPPORTED,
                    "COPY does not support IntervalStyle iso_8601; set it to postgres");
              }
              writers.add(
                  new CopyWriter(
                      options,
                      columns.stream()
                          .map(column -> new CopyColumn(column.name(), column.type(), zone))
                          .toList()));
              return writers.getLast()::row;
            });
    Rows rows =
        new Rows() {
          @Override
          public long send(MessageWriter to, long max) throws IOException {
            begin(to, 'H', options, execution.columns().size());
            writers.getLast().begin(to);
            long sent = execution.rows().send(to, Long.MAX_VALUE);
            writers.getLast().end(to);
            to.begin('c').end();
            return sent;
          }

          @Override
          public void close() {
            execution.rows().close();
          }
        };
    return new Execution(List.of(), Formats.TEXT, rows, "COPY", true);
  }

  private static void begin(MessageWriter to, char kind, CopyOptions options, int columns)
      throws IOException {
    int format = options.format() == CopyOptions.Format.BINARY ? 1 : 0;
    to.begin(kind).int8(format).int16(columns);
    for (int i = 0; i < columns; i++) {
      to.int16(format);
    }
    to.end();
  }

  // Runs `COPY FROM`, which receives rows from the client.

  Execution start(CopyIn copy) throws IOException {
    executor.requirePermission("INSERT");
    CopyOptions options = CopyOptions.of(copy.options(), true);
    List<CopyColumn> columns = columns(copy);
    var context =
        new TranslationContext(
            tables,
            variables.dialect(),
            variables.timeZone(),
            List.of(),
            TypedFunctions.catalog(),
            false);
    String insert =
        CopyInserts.sql(copy.table(), columns.stream().map(CopyColumn::name).toList(), context);
    try (var data = new CopyData(spillDirectory)) {
      begin(out, 'G', options, columns.size());
      out.flush();
      receive(data);
      return Execution.done("COPY " + insert(copy, options, columns, insert, data));
    }
  }

  private List<CopyColumn> columns(CopyIn copy) {
    List<Schema.Column> tableColumns = tables.writable(copy.table());
    if (tableColumns.isEmpty()) {
      throw new PgException("42P01", "no such table: " + copy.table());
    }
    if (copy.columns().isEmpty()) {
      return tableColumns.stream()
          .map(column -> new CopyColumn(column.name(), PgType.ofDeclared(column.type())))
          .toList();
    }
    return copy.columns().stream()
        .map(name ->
            tableColumns.stream()
                .filter(column -> column.name().equalsIgnoreCase(name))
                .findFirst()
                .map(column -> new CopyColumn(name, PgType.ofDeclared(column.type())))
                .orElseThrow(() ->
                    new PgException(
                        "42703", "table " + copy.table() + " has no column named " + name)))
        .toList();
  }

  /// Receives CopyData messages until the client sends CopyDone.
  private void receive(CopyData data) throws IOException {
    while (true) {
      char kind = in.next(messageBytesMax);
      if (interruption.isInterrupted()) {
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
        case 'f' ->
            throw new PgException(SqlStates.CANCELED, "COPY from stdin failed: " + in.string());
        case 'H', 'S' -> {} // drivers send Flush and Sync in advance
        case 0 ->
            throw new ClientDisconnectedException(
                new IOException("the connection was closed during COPY"));
        default ->
            throw new PgException(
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
    var conversions =
        new CopyConversions(columns, tables.writable(copy.table()), tables, variables, options);
    executor.clearInsertedKeys(copy.table());
    var batch = new CopyRows.Builder();
    var inserted = new long[1];
    var readers = new ArrayList<CopyReader>(1);
    var reader =
        new CopyReader(
            options,
            copy.table(),
            conversions.columns(),
            LocalSession.ROW_BYTES_MAX,
            values -> {
              String where = readers.getFirst().where();
              batch.add(new CopyRows.Row(conversions.apply(values, where), where));
              if (batch.isFull()) {
                inserted[0] +=
                    transaction.write(batch.drain(insert, executor.transactionStart()), false);
              }
            });
    readers.add(reader);
    data.read(reader::feed);
    reader.end();
    return inserted[0] + transaction.write(batch.drain(insert, executor.transactionStart()), false);
  }
}
