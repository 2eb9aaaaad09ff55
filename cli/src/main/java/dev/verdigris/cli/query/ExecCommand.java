package dev.verdigris.cli.query;

import dev.verdigris.cli.output.InfoLine;
import dev.verdigris.cli.sql.CellText;
import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.sql.RowCounts;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Returned;
import dev.verdigris.client.Statement;
import dev.verdigris.client.TransactionResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Runs statements in one transaction.
@Command(
    name = "exec",
    preprocessor = SqlArguments.class,
    description = "Run SQL write statements in one transaction.")
public final class ExecCommand extends CliCommand implements Callable<Integer> {
  @Mixin private StatementOptions statement;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "Output format for RETURNING rows: list (values separated by '|', the default), table,"
              + " csv, json or ndjson.")
  private Format format = Format.LIST;

  @Option(
      names = {"--columns", "--header"},
      description = "Print a header with the column names in the list and csv formats.")
  private boolean columns;

  @Option(names = "--timer", description = "Print how long the transaction took.")
  private boolean timer;

  ExecCommand() {}

  @Override
  public Integer call() throws IOException {
    PrintWriter out = out();
    PrintWriter err = err();
    List<Statement> changes = statement.statements();
    TransactionResult result;
    try {
      result =
          target()
              .api()
              .transact(
                  changes, statement.timeout(), notice -> err.println("verdigris: " + notice));
    } catch (ClientException rejection) {
      throw statement.explainTimeout(rejection);
    }
    String program = options().programName();
    // Keeps machine-readable output clean.
    InfoLine status = format.supportsMultipleResults() ? info(program) : infoToError(program);
    List<Long> counts =
        options().isCorrosionCompat() ? result.rowsAffected() : RowCounts.of(changes, result);
    for (int i = 0; i < counts.size(); i++) {
      Returned returned = result.returned().get(i);
      if (returned.columns().isEmpty()) {
        status.print("Rows affected: " + counts.get(i));
      } else {
        format.printer(out, columns).print(returned);
      }
    }
    if (timer) {
      status.writer().print("Run Time: real " + CellText.of(result.seconds()) + "\n");
    }
    err.flush();
    out.flush();
    return ExitCode.OK;
  }
}
