package dev.verdigris.cli;

import dev.verdigris.cli.prompt.Prompt;
import dev.verdigris.cli.sql.CellText;
import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.sql.RowPrinter;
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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Prints the rows of a query as they arrive.
@Command(
    name = "query",
    preprocessor = SqlArguments.class,
    description = "Run a query and print its rows.")
final class QueryCommand implements Callable<Integer> {
  /// How often it is checked that somebody still reads what we print.
  private static final int ROWS_PER_CHECK = 512;

  /// What a node says of a statement that does more than read.
  private static final String NO_QUERY = "statement is not readonly";

  @Mixin private StatementOptions statement;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "How rows are printed:"
              + " list (cells separated by '|', the default), table, csv, json or ndjson.")
  private @Nullable Format chosenFormat;

  @Option(
      names = {"--columns", "--header"},
      description = "Print the names of the columns first, in a list and in CSV.")
  private boolean columns;

  @Option(names = "--timer", description = "Print how long the query took.")
  private boolean timer;

  @Option(
      names = "--watch",
      description =
          "Go on until Ctrl-C: show the rows as they are at any"
              + " time; without a terminal, print what changes as lines of JSON.")
  private boolean watch;

  @Spec private CommandSpec spec;

  QueryCommand() {}

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (watch) {
      watch(out);
      return ExitCode.OK;
    }
    if (statement.isLeftOpen() && Terminal.isStandardInput() && Terminal.isStandardOutput()) {
      new Prompt(
              GlobalOptions.of(spec).target().api(),
              statement.timeout(),
              Objects.requireNonNullElse(chosenFormat, Format.TABLE))
          .run(System.getenv());
      return ExitCode.OK;
    }
    Format format = Objects.requireNonNullElse(chosenFormat, Format.LIST);
    List<Statement> queries = statement.statements();
    if (queries.size() > 1 && !format.takesSeveral()) {
      throw new ParameterException(
          spec.commandLine(),
          "The SQL has "
              + queries.size()
              + " statements, and "
              + format
              + " holds the rows of one: run them one by one");
    }
    double seconds = print(queries, format, out);
    if (timer) {
      String time = "time: " + CellText.of(seconds) + "s\n";
      (format.takesSeveral() ? out : spec.commandLine().getErr()).print(time);
    }
    spec.commandLine().getErr().flush();
    out.flush();
    return ExitCode.OK;
  }

  /// @return how long the queries took
  private double print(List<Statement> queries, Format format, PrintWriter out) {
    VerdigrisClient api = GlobalOptions.of(spec).target().api();
    double seconds = 0;
    for (Statement query : queries) {
      RowPrinter rows = format.printer(out, columns);
      try {
        seconds += api.query(query, statement.timeout(), new Reader(rows, out, new AtomicLong()));
      } catch (ClientException refusal) {
        if (NO_QUERY.equals(refusal.getMessage())) {
          // No more than it takes: it refuses VACUUM and others as well.
          throw new CommandFailed(NO_QUERY + ": `verdigris exec` runs INSERT, UPDATE and DELETE");
        }
        throw statement.explained(refusal);
      }
      rows.end();
    }
    return seconds;
  }

  private void watch(PrintWriter out) throws IOException {
    if (timer || statement.timeout() != null) {
      throw new ParameterException(
          spec.commandLine(), "--watch has no end: it takes no --timer and no --timeout");
    }
    if (chosenFormat != null && chosenFormat != Format.LIST) {
      throw new ParameterException(
          spec.commandLine(),
          "--watch has its own forms, a table or lines of JSON: it takes no --format");
    }
    List<Statement> queries = statement.statements();
    if (queries.size() > 1) {
      throw new ParameterException(
          spec.commandLine(), "--watch takes one query, not " + queries.size());
    }
    Statement query = queries.getFirst();
    VerdigrisClient api = GlobalOptions.of(spec).target().api();
    if (!Terminal.isStandardOutput()) {
      try (Subscription events = api.subscribe(query)) {
        events.forEach(event -> print(EventLine.of(event), out));
      }
      return;
    }
    var table = new LiveTable(out, Terminal::size, FirstRows.of(api, query));
    // Begins to log, which must be over before there is another thread that does.
    Signals.register("WINCH", table::resized);
    StreamOptions options =
        StreamOptions.DEFAULT.interruptions(table::interrupted).resumptions(table::resumed);
    try (Subscription events = api.subscribe(query, options)) {
      Thread.ofPlatform().daemon().name("table").start(table);
      events.forEach(table::take);
    }
  }

  private static void print(String line, PrintWriter out) {
    out.print(line + "\n");
    if (out.checkError()) { // flushes
      throw new OutputClosed();
    }
  }

  /// Hands rows on for as long as somebody reads what is printed.
  private record Reader(RowSink sink, PrintWriter out, AtomicLong rows) implements RowSink {
    @Override
    public void columns(List<String> names) {
      sink.columns(names);
    }

    @Override
    public void row(List<@Nullable Object> values) {
      sink.row(values);
      if (rows.incrementAndGet() % ROWS_PER_CHECK == 0 && out.checkError()) {
        throw new OutputClosed();
      }
    }
  }
}
