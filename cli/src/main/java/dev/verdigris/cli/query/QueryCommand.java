package dev.verdigris.cli.query;

import dev.verdigris.cli.output.OutputClosedException;
import dev.verdigris.cli.output.Terminal;
import dev.verdigris.cli.prompt.Prompt;
import dev.verdigris.cli.sql.CellText;
import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.sql.RowPrinter;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Prints the rows of a query as they arrive.
@Command(
    name = "query",
    preprocessor = SqlArguments.class,
    description = "Run a query and print its rows.")
public final class QueryCommand extends CliCommand implements Callable<Integer> {
  /// The number of rows between checks that standard output is still open.
  private static final int ROWS_PER_CHECK = 512;

  /// The error that a node returns for a statement that is not read-only.
  private static final String NOT_READ_ONLY = "statement is not readonly";

  @Mixin private StatementOptions statement;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "Output format: list (values separated by '|', the default), table, csv, json or ndjson.")
  private @Nullable Format chosenFormat;

  @Option(
      names = {"--columns", "--header"},
      description = "Print a header with the column names in the list and csv formats.")
  private boolean columns;

  @Option(names = "--timer", description = "Print how long the query took.")
  private boolean timer;

  @Option(
      names = "--watch",
      description =
          "Subscribe to the query until Ctrl-C. In a terminal, show a live table; otherwise, print"
              + " each change as a line of JSON.")
  private boolean watch;

  QueryCommand() {}

  @Override
  public Integer call() throws IOException {
    PrintWriter out = out();
    if (watch) {
      watch(out);
      return ExitCode.OK;
    }
    if (statement.isUnspecified() && Terminal.isStandardInput() && Terminal.isStandardOutput()) {
      new Prompt(
              target().api(),
              statement.timeout(),
              Objects.requireNonNullElse(chosenFormat, Format.TABLE))
          .run(System.getenv());
      return ExitCode.OK;
    }
    Format format = Objects.requireNonNullElse(chosenFormat, Format.LIST);
    List<Statement> queries = statement.statements();
    if (queries.size() > 1 && !format.supportsMultipleResults()) {
      throw usageError(
          "The SQL has "
              + queries.size()
              + " statements, but the "
              + format
              + " format supports only one result; run the statements separately");
    }
    double seconds = print(queries, format, out);
    if (timer) {
      String time = "time: " + CellText.of(seconds) + "s\n";
      (format.supportsMultipleResults() ? out : err()).print(time);
    }
    err().flush();
    out.flush();
    return ExitCode.OK;
  }

  /// @return the total duration of the queries in seconds
  private double print(List<Statement> queries, Format format, PrintWriter out) {
    VerdigrisClient api = target().api();
    double seconds = 0;
    for (Statement query : queries) {
      RowPrinter rows = format.printer(out, columns);
      try {
        seconds +=
            api.query(
                query, statement.timeout(), new OutputCheckingSink(rows, out, new AtomicLong()));
      } catch (ClientException rejection) {
        if (NOT_READ_ONLY.equals(rejection.getMessage())) {
          // List only these statements, because `exec` also rejects some, such as VACUUM.
          throw new CommandFailedException(
              NOT_READ_ONLY + "; use `verdigris exec` for INSERT, UPDATE and DELETE");
        }
        throw statement.explainTimeout(rejection);
      }
      rows.end();
    }
    return seconds;
  }

  private void watch(PrintWriter out) throws IOException {
    if (timer || statement.timeout() != null) {
      throw usageError("--watch cannot be combined with --timer or --timeout");
    }
    if (chosenFormat != null && chosenFormat != Format.LIST) {
      throw usageError(
          "--watch cannot be combined with --format; it prints a live table or lines of JSON");
    }
    List<Statement> queries = statement.statements();
    if (queries.size() > 1) {
      throw usageError("--watch requires exactly one query, not " + queries.size());
    }
    Statement query = queries.getFirst();
    VerdigrisClient api = target().api();
    if (!Terminal.isStandardOutput()) {
      try (Subscription events = api.subscribe(query)) {
        events.forEach(event -> print(EventLine.of(event), out));
      }
      return;
    }
    var table = new LiveTable(out, Terminal::size, OrderedRowReader.of(api, query));
    // This initializes logging, which must finish before another thread logs.
    Signals.register("WINCH", table::onResize);
    StreamOptions options =
        StreamOptions.DEFAULT.interruptions(table::onDisconnect).resumptions(table::onReconnect);
    try (Subscription events = api.subscribe(query, options)) {
      Thread.ofPlatform().daemon().name("table").start(table);
      events.forEach(table::apply);
    }
  }

  private static void print(String line, PrintWriter out) {
    out.print(line + "\n");
    if (out.checkError()) { // also flushes
      throw new OutputClosedException();
    }
  }

  /// Forwards rows to a sink until standard output is closed.
  private record OutputCheckingSink(RowSink sink, PrintWriter out, AtomicLong rows)
      implements RowSink {
    @Override
    public void columns(List<String> names) {
      sink.columns(names);
    }

    @Override
    public void row(List<@Nullable Object> values) {
      sink.row(values);
      if (rows.incrementAndGet() % ROWS_PER_CHECK == 0 && out.checkError()) {
        throw new OutputClosedException();
      }
    }
  }
}
