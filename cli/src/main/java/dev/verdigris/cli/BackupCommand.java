package dev.verdigris.cli;

import dev.verdigris.backup.Backup;
import dev.verdigris.crr.check.Finding;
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

/// Makes a backup of a node's database, also while the node runs.
@Command(
    name = "backup",
    description =
        "Copy a node's database into a file from which nodes can"
            + " begin, also while the node runs.")
final class BackupCommand implements Callable<Integer> {
  @Parameters(paramLabel = "PATH", description = "The backup to make.")
  private Path target = Path.of("");

  @Option(names = "--force", description = "Replace a file that exists.")
  private boolean replace;

  @Option(
      names = "--reset-clocks",
      description =
          "Make it the beginning of a new cluster: all" + " rows, and nothing of who wrote them.")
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
    try (Interruption interruption = Interruption.heeded()) {
      findings =
          Backup.run(
              database,
              target,
              replace,
              reset ? Backup.Clocks.RESET : Backup.Clocks.KEEP,
              progress::at,
              interruption::isAsked);
    } finally {
      progress.end();
    }
    PrintWriter out = spec.commandLine().getOut();
    InfoLine.print(out, GlobalOptions.of(spec).programName(), "backed up database to " + target);
    out.flush();
    if (!findings.isEmpty()) {
      err.println(
          "verdigris: the backup is made, but something is wrong with it, as with the"
              + " database: "
              + findings.getFirst()
              + ". Look with `verdigris db check`");
      err.flush();
    }
    return ExitCode.OK;
  }
}
