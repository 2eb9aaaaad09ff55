package dev.verdigris.cli.db;

import dev.verdigris.backup.Backup;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.Interruption;
import dev.verdigris.crr.types.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Backs up a node's database. The node may be running.
@Command(
    name = "backup",
    description = "Back up a node's database to a file. The node may be running.")
public final class BackupCommand extends CliCommand implements Callable<Integer> {
  @Parameters(paramLabel = "PATH", description = "Backup file to create.")
  private Path target = Path.of("");

  @Option(names = "--force", description = "Overwrite the file if it exists.")
  private boolean replace;

  @Option(
      names = "--reset-clocks",
      description =
          "Create a backup for starting a new cluster: keep all rows, but reset their replication"
              + " metadata.")
  private boolean reset;

  BackupCommand() {}

  @Override
  public Integer call() throws IOException {
    Path database = readableDatabase();

    List<Finding> findings;
    try (var progress = new StageProgress(err());
        Interruption interruption = Interruption.install()) {
      findings =
          Backup.run(
              database,
              target,
              replace,
              reset ? Backup.Clocks.RESET : Backup.Clocks.KEEP,
              progress::update,
              interruption::isRequested);
    }
    info(options().programName()).print("backed up database to " + target);
    if (!findings.isEmpty()) {
      printNotice(
          "verdigris: the backup was created, but both it and the database failed the consistency"
              + " check: "
              + findings.getFirst()
              + ". Run `verdigris db check` for details");
    }
    return ExitCode.OK;
  }
}
