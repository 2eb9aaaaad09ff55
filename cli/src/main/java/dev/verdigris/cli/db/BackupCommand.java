package dev.verdigris.cli.db;

import dev.verdigris.backup.Backup;
import dev.verdigris.cli.output.InfoLine;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.support.DatabaseFile;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.cli.support.Interruption;
import dev.verdigris.crr.types.Finding;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Backs up a node's database. The node may be running.
@Command(
    name = "backup",
    description = "Back up a node's database to a file. The node may be running.")
public final class BackupCommand implements Callable<Integer> {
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

  @Spec private CommandSpec spec;

  BackupCommand() {}

  @Override
  public Integer call() throws IOException {
    Path database = GlobalOptions.of(spec).target().database();
    DatabaseFile.requireReadable(database, "--db-path");
    PrintWriter err = spec.commandLine().getErr();
    var progress = new StageProgress(err);
    List<Finding> findings;
    try (Interruption interruption = Interruption.install()) {
      findings =
          Backup.run(
              database,
              target,
              replace,
              reset ? Backup.Clocks.RESET : Backup.Clocks.KEEP,
              progress::update,
              interruption::isRequested);
    } finally {
      progress.end();
    }
    PrintWriter out = spec.commandLine().getOut();
    InfoLine.print(out, GlobalOptions.of(spec).programName(), "backed up database to " + target);
    out.flush();
    if (!findings.isEmpty()) {
      err.println(
          "verdigris: the backup was created, but both it and the database failed the consistency"
              + " check: "
              + findings.getFirst()
              + ". Run `verdigris db check` for details");
      err.flush();
    }
    return ExitCode.OK;
  }
}
