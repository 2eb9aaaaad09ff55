package dev.verdigris.cli.db;

import dev.verdigris.backup.Restore.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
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

  @Option(
      names = "--import",
      description =
          "Accept the backup of another cluster, and omit its users, credentials and service"
              + " catalog.")
  private boolean isImport;

  @Mixin private RestoreOptions options = new RestoreOptions();

  @Spec private CommandSpec spec;

  ReseedCommand() {}

  @Override
  public Integer call() throws IOException {
    RestoreCommand.restore(
        spec, backup, isImport ? new Identity.Import() : new Identity.NewCluster(), options);
    return ExitCode.OK;
  }
}
