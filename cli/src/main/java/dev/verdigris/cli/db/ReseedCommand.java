package dev.verdigris.cli.db;

import dev.verdigris.backup.Restore.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Resets a node to a backup as part of a new cluster. Running it on every node rolls back the
/// whole cluster.
@Command(
    name = "reseed",
    description =
        "Reset a stopped node to a backup as part of a new cluster. To roll back a whole cluster,"
            + " run this on every node with the same backup.")
public final class ReseedCommand implements Callable<Integer> {
  @Parameters(paramLabel = "PATH", description = "Backup file. It is not modified.")
  private Path backup = Path.of("");

  @Spec private CommandSpec spec;

  ReseedCommand() {}

  @Override
  public Integer call() throws IOException {
    RestoreCommand.restore(spec, backup, new Identity.NewCluster());
    return ExitCode.OK;
  }
}
