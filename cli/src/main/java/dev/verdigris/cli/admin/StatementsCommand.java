package dev.verdigris.cli.admin;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.admin.StatementsRequest;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `statements` command, which lists and cancels the statements of a node's clients.
@Command(name = "statements", description = "List or cancel the statements that a node is running.")
public final class StatementsCommand extends CommandGroup {
  private static final List<String> COLUMNS =
      List.of("id", "state", "source", "user", "client", "elapsed_ms", "memory_bytes", "sql");

  StatementsCommand() {}

  @Command(
      name = "list",
      description =
          "List the running and waiting statements of HTTP and PostgreSQL clients, live queries"
              + " and templates, oldest first.")
  void list(@Option(names = "--json", description = "Print the list as JSON.") boolean json) {
    Object statements = ask(new StatementsRequest.ListAll()).getFirst();
    if (json) {
      printLine(PrettyJson.of(statements));
    } else if (JsonFields.objects(statements).isEmpty()) {
      printLine("No statements are running.");
    } else {
      printTable(
          COLUMNS, statements, each -> COLUMNS.stream().<@Nullable Object>map(each::get).toList());
    }
  }

  @Command(name = "cancel", description = "Stop a statement. Its client receives an error.")
  void cancel(
      @Parameters(paramLabel = "ID", description = "The ID that `statements list` shows.")
          long id) {
    if (!JsonFields.flag(ask(new StatementsRequest.Cancel(id)).getFirst(), "canceled")) {
      throw new CommandFailedException(
          "no statement has the ID "
              + id
              + "; it may have finished, see `verdigris statements list`");
    }
    printLine("Canceled statement " + id + ".");
  }
}
