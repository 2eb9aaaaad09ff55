package dev.verdigris.cli.admin;

import dev.verdigris.admin.StatementsRequest;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.sql.RowPrinter;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.client.AdminClient;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The `statements` command, which lists and cancels the statements of a node's clients.
@Command(name = "statements", description = "List or cancel the statements that a node is running.")
public final class StatementsCommand extends CommandGroup {
  private static final List<String> COLUMNS =
      List.of("id", "state", "source", "user", "client", "elapsed_ms", "memory_bytes", "sql");

  @Spec private CommandSpec command;

  StatementsCommand() {}

  @Command(
      name = "list",
      description =
          "List the running and waiting statements of HTTP and PostgreSQL clients, live queries"
              + " and templates, oldest first.")
  void list(@Option(names = "--json", description = "Print the list as JSON.") boolean json) {
    List<?> statements =
        ask(new StatementsRequest.ListAll()) instanceof List<?> list ? list : List.of();
    PrintWriter out = command.commandLine().getOut();
    if (json) {
      out.print(PrettyJson.of(statements) + "\n");
    } else if (statements.isEmpty()) {
      out.print("No statements are running.\n");
    } else {
      RowPrinter table = Format.TABLE.printer(out, true);
      table.columns(COLUMNS);
      for (Object statement : statements) {
        var row = new ArrayList<@Nullable Object>();
        COLUMNS.forEach(column -> row.add(((Map<?, ?>) statement).get(column)));
        table.row(row);
      }
      table.end();
    }
    out.flush();
  }

  @Command(name = "cancel", description = "Stop a statement. Its client receives an error.")
  void cancel(
      @Parameters(paramLabel = "ID", description = "The ID that `statements list` shows.")
          long id) {
    if (!(ask(new StatementsRequest.Cancel(id)) instanceof Map<?, ?> reply
        && Boolean.TRUE.equals(reply.get("canceled")))) {
      throw new CommandFailedException(
          "no statement has the ID "
              + id
              + "; it may have finished, see `verdigris statements list`");
    }
    PrintWriter out = command.commandLine().getOut();
    out.print("Canceled statement " + id + ".\n");
    out.flush();
  }

  private @Nullable Object ask(StatementsRequest request) {
    try (AdminClient admin = GlobalOptions.of(command).target().admin()) {
      return request.send(admin).getFirst();
    }
  }
}
