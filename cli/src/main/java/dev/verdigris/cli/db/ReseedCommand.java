package dev.verdigris.cli.db;

import dev.verdigris.backup.Restore.Identity;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Resets a node to a backup as part of a new cluster. Running it on every node rolls back the
/// whole cluster.
@Command(
    name = "reseed",
    description =
        "Reset a stopped node to a backup as part of a new cluster. To roll back a whole cluster,"
            + " run this on every node with the same backup.")
public final class ReseedCommand extends ReplaceDatabaseCommand {

  @Option(
      names = "--import",
      description =
          "Accept the backup of another cluster, and omit its users, credentials and service"
              + " catalog.")
  private boolean isImport;

  ReseedCommand() {}

  @Override
  Identity identity() {
    return isImport ? new Identity.Import() : new Identity.NewCluster();
  }
}
