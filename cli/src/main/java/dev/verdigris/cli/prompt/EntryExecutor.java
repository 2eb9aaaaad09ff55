package dev.verdigris.cli.prompt;

import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.sql.RowCounts;
import dev.verdigris.cli.sql.RowPrinter;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.TransactionResult;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.sql.lexer.StatementText;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Executes an entry from the prompt and prints the result.
///
/// Closing the output cancels a running query. Errors are thrown as
/// [dev.verdigris.client.ClientException].
final class EntryExecutor {
  private final VerdigrisClient api;
  private final SchemaNames names;
  private final @Nullable Duration timeout;
  private Format format;

  EntryExecutor(VerdigrisClient api, SchemaNames names, @Nullable Duration timeout, Format format) {
    this.api = api;
    this.names = names;
    this.timeout = timeout;
    this.format = format;
  }

  /// Returns whether `entry` contains a write statement.
  static boolean hasWrites(String entry) {
    return !DotCommand.isCommand(entry)
        && Step.of(StatementText.split(entry)).stream()
            .anyMatch(step -> step instanceof Step.Transaction);
  }

  /// @param entry SQL, or a dot command other than `.quit`
  void execute(String entry, PrintWriter out) {
    if (DotCommand.isCommand(entry)) {
      String[] words = entry.strip().split("\\s+", 2);
      runDotCommand(words[0], words.length > 1 ? words[1].replaceAll(";$", "") : "", out);
      return;
    }
    for (Step step : Step.of(StatementText.split(entry))) {
      switch (step) {
        case Step.Query(StatementText query) -> print(query.text(), out);
        case Step.Transaction(List<StatementText> changes) -> runTransaction(changes, out);
        case Step.RolledBack() -> out.println("Nothing was changed.");
      }
    }
  }

  private void print(String query, PrintWriter out) {
    var rows = new CountedRows(format.printer(out, true), out);
    double seconds = api.query(Statement.of(query), timeout, rows);
    rows.printer.end();
    if (format.supportsMultipleResults()) {
      out.println(count(rows.count, "row") + " in " + millis(seconds));
    }
  }

  private void runTransaction(List<StatementText> changes, PrintWriter out) {
    List<Statement> statements =
        changes.stream().map(change -> Statement.of(change.text())).toList();
    TransactionResult result =
        api.transact(
            statements, timeout, notice -> out.println("Note: " + TerminalText.visible(notice)));
    result.returned().stream()
        .filter(returned -> !returned.columns().isEmpty())
        .forEach(returned -> format.printer(out, true).print(returned));
    long rows = RowCounts.of(statements, result).stream().mapToLong(Long::longValue).sum();
    out.println(count(rows, "row") + " changed in " + millis(result.seconds()));
  }

  private static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  private static String millis(double seconds) {
    return String.format(Locale.ROOT, "%.1f ms", seconds * 1000);
  }

  private void runDotCommand(String name, String argument, PrintWriter out) {
    switch (DotCommand.named(name)) {
      case TABLES ->
          names.read().keySet().stream()
              .filter(table ->
                  table.toLowerCase(Locale.ROOT).contains(argument.toLowerCase(Locale.ROOT)))
              .map(TerminalText::visible)
              .forEach(out::println);
      case SCHEMA -> printSchema(argument, out);
      case FORMAT -> setFormat(argument, out);
      case HELP -> printHelp(out);
      case QUIT -> {}
      case null ->
          out.println(
              "Unknown command "
                  + TerminalText.visible(name)
                  + ". Enter .help for a list of commands. SQL does not start with a dot.");
    }
  }

  private void printSchema(String table, PrintWriter out) {
    String name = table.replace("\"", "");
    api.query(
        Statement.of(
            "SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL"
                + " AND type <> 'trigger' AND "
                + SchemaNames.IS_USER_OBJECT
                + " AND (? = '' OR tbl_name = ? COLLATE NOCASE)"
                + " ORDER BY tbl_name, type DESC, name",
            name,
            name),
        timeout,
        new CountedRows(
            new RowPrinter() {
              @Override
              public void columns(List<String> names) {
                // The column name is not printed.
              }

              @Override
              public void row(List<@Nullable Object> values) {
                String.valueOf(values.getFirst())
                    .concat(";")
                    .lines()
                    .map(TerminalText::visible)
                    .forEach(out::println);
              }

              @Override
              public void end() {
                // There is nothing to finish.
              }
            },
            out));
  }

  private void setFormat(String name, PrintWriter out) {
    Format chosen =
        Arrays.stream(Format.values())
            .filter(known -> known.name().equalsIgnoreCase(name))
            .findFirst()
            .orElse(null);
    format = Objects.requireNonNullElse(chosen, format);
    out.println(
        chosen == null && !name.isEmpty()
            ? "Unknown format. Use table, list, csv, json or ndjson."
            : "Rows are printed as " + format + ".");
  }

  private static void printHelp(PrintWriter out) {
    out.println(
        "End SQL with a semicolon; it may span several lines. Tab completes names and keywords.\n"
            + "Ctrl-R searches the history. Ctrl-C discards the line or stops waiting for a"
            + " result.\n"
            + "Statements between BEGIN and COMMIT are sent together as one transaction.\n");
    for (DotCommand command : DotCommand.values()) {
      out.printf("%-18s %s%n", command.dottedName() + " " + command.argument, command.description);
    }
  }

  /// Prints and counts rows, and cancels the query once the output is closed.
  private static final class CountedRows implements RowSink {
    private static final int ROWS_PER_CHECK = 64;

    private final RowPrinter printer;
    private final PrintWriter out;
    private long count;

    CountedRows(RowPrinter printer, PrintWriter out) {
      this.printer = printer;
      this.out = out;
    }

    @Override
    public void columns(List<String> names) {
      printer.columns(names);
    }

    @Override
    public void row(List<@Nullable Object> values) {
      printer.row(values);
      count++;
      if (count % ROWS_PER_CHECK == 0 && out.checkError()) {
        throw new QueryAbandonedException();
      }
    }
  }

  /// Thrown to stop reading a result that is no longer wanted.
  static final class QueryAbandonedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private QueryAbandonedException() {
      super(null, null, false, false);
    }
  }
}
