package dev.verdigris.cli.db;

import dev.verdigris.admin.ApplyActions;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.CliCommand;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// Makes a running node apply the constraint actions that no node has run automatically.
@Command(
    name = "apply-actions",
    description =
        "Run the pending ON DELETE and ON CONFLICT actions of the rows that `db conflicts` lists."
            + " This deletes or changes those rows on all nodes.")
final class DbApplyActionsCommand extends CliCommand implements Callable<Integer> {
  @Option(
      names = "--table",
      paramLabel = "TABLE",
      description = "Act only on the listed rows of this table.")
  private @Nullable String table;

  @Option(names = "--dry-run", description = "Count the pending actions, and change nothing.")
  private boolean isDryRun;

  @Option(names = "--json", description = "Print the counts as JSON.")
  private boolean asJson;

  DbApplyActionsCommand() {}

  @Override
  public Integer call() {
    List<ApplyActions.Count> counts =
        fetch(new ApplyActions(table, isDryRun), ApplyActions.Count::fromJson);
    if (asJson) {
      printLine(PrettyJson.of(counts.stream().map(ApplyActions.Count::toJson).toList()));
    } else if (counts.isEmpty()) {
      printLine("No action is pending.");
    } else {
      counts.forEach(count -> printLine(TerminalText.visible(describe(count))));
    }
    boolean isComplete = counts.stream().allMatch(count -> count.applied() == count.pending());
    return isDryRun || isComplete ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private String describe(ApplyActions.Count count) {
    String constraint = "%s (%s) %s: ".formatted(count.table(), count.columns(), count.action());
    if (isDryRun) {
      return constraint + "%,d pending".formatted(count.pending());
    }
    long rejected = count.pending() - count.applied();
    return constraint
        + "%,d applied".formatted(count.applied())
        + (rejected == 0
            ? ""
            : ", %,d rejected by another constraint or a trigger".formatted(rejected));
  }
}
