package dev.verdigris.cli.admin;

import dev.verdigris.admin.CancelReply;
import dev.verdigris.admin.StatementReply;
import dev.verdigris.admin.StatementsRequest;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import java.util.Arrays;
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
    var request = new StatementsRequest.ListAll();
    if (json) {
      printLine(PrettyJson.of(ask(request).getFirst()));
      return;
    }
    List<StatementReply> statements = fetch(request, StatementReply::fromJson);
    if (statements.isEmpty()) {
      printLine("No statements are running.");
    } else {
      printRows(
          COLUMNS,
          statements.stream()
              .map(each ->
                  Arrays.<@Nullable Object>asList(
                      each.id(),
                      each.state(),
                      each.source(),
                      each.user(),
                      each.client(),
                      each.elapsedMillis(),
                      each.memoryBytes(),
                      each.sql())));
    }
  }

  @Command(name = "cancel", description = "Stop a statement. Its client receives an error.")
  void cancel(
      @Parameters(paramLabel = "ID", description = "The ID that `statements list` shows.")
          long id) {
    if (!fetch(new StatementsRequest.Cancel(id), CancelReply::fromJson).getFirst().isCanceled()) {
      throw new CommandFailedException(
          "no statement has the ID "
              + id
              + "; it may have finished, see `verdigris statements list`");
    }
    printLine("Canceled statement " + id + ".");
  }
}
