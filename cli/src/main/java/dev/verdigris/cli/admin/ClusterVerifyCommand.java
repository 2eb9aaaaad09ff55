package dev.verdigris.cli.admin;

import dev.verdigris.admin.VerifyClusterRequest;
import dev.verdigris.admin.VerifyProgress;
import dev.verdigris.admin.VerifyReply;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.client.AdminClient;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// Makes a running node compare its tables with those of all members. Ctrl-C cancels the comparison.
@Command(
    name = "verify",
    description = {
      "Compare the node's rows with those of every member, while writes continue.",
      "Exits with 3 if rows still differ, and with 4 if a member or table could not be compared."
    })
final class ClusterVerifyCommand extends CliCommand implements Callable<Integer> {
  private static final int EXIT_DIFFERENT = 3;
  private static final int EXIT_INCOMPLETE = 4;

  @Option(names = "--table", paramLabel = "TABLE", description = "Compare only this table.")
  private @Nullable String table;

  @Option(
      names = "--repair",
      description =
          "Repair, on any node, each row for which the clocks or a majority show the right state.")
  private boolean repair;

  @Option(
      names = "--skip-down",
      description = "Do not exit with 4 because of members that are down.")
  private boolean skipDown;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  ClusterVerifyCommand() {}

  @Override
  public Integer call() {
    Object received = requestReport();
    VerifyReply report = VerifyReply.fromJson(received);
    printLine(json ? PrettyJson.of(received) : String.join("\n", VerifyText.lines(report)));
    return switch (report.result()) {
      case "equal", "repaired" -> ExitCode.OK;
      case "different" -> EXIT_DIFFERENT;
      default -> EXIT_INCOMPLETE;
    };
  }

  private Object requestReport() {
    var reports = new ArrayList<Object>();
    try (var progress = new StageProgress(err());
        AdminClient admin = target().admin()) {
      new VerifyClusterRequest(table, repair, skipDown)
          .send(
              admin,
              _ -> {},
              reply -> {
                VerifyProgress update = VerifyProgress.fromJson(reply);
                if (update != null) {
                  progress.update(VerifyText.progress(update), 0);
                } else if (reply != null) {
                  reports.add(reply);
                }
              });
    }
    if (reports.isEmpty()) {
      throw new CommandFailedException("the node sent no report; check its log");
    }
    return reports.getLast();
  }
}
