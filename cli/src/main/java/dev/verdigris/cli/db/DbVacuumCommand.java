package dev.verdigris.cli.db;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.VacuumProgress;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.client.AdminClient;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// Makes a running node release the disk space that deleted rows left unused. Ctrl-C cancels the
/// operation.
@Command(
    name = "vacuum",
    description =
        "Shrink the running node's database file by releasing unused space. This blocks writes but"
            + " not queries.")
final class DbVacuumCommand extends CliCommand implements Callable<Integer> {
  private static final int SECONDS_MAX = 24 * 60 * 60;

  @Option(
      names = "--max-wait",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description =
          "Maximum time to block writes (default: ${DEFAULT-VALUE}). A vacuum that takes longer is"
              + " cancelled and changes nothing.")
  private int maxWait;

  DbVacuumCommand() {}

  @Override
  public Integer call() {
    if (maxWait < 1 || maxWait > SECONDS_MAX) {
      throw usageError("--max-wait must be between 1 and " + SECONDS_MAX);
    }

    try (var progress = new StageProgress(err());
        AdminClient admin = target().admin()) {
      new AdminCommand.Vacuum(Duration.ofSeconds(maxWait))
          .send(
              admin,
              message -> {
                progress.end();
                info("verdigris::admin").print(message);
              },
              value -> showProgress(VacuumProgress.fromJson(value), progress));
    }
    return ExitCode.OK;
  }

  private static void showProgress(VacuumProgress update, StageProgress progress) {
    long total = update.totalBytes();
    progress.update(
        update.stage()
            + (total == 0
                ? ""
                : ": %,d of %,d MiB".formatted(update.doneBytes() >> 20, total >> 20)),
        0);
  }
}
