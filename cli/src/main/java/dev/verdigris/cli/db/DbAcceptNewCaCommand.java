package dev.verdigris.cli.db;

import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

/// Keeps a database in use although its cluster's CA is replaced without a rotation.
@Command(
    name = "accept-new-ca",
    description =
        "Let a stopped node's database belong to the CA with which the node next starts. Use it"
            + " only when you replace the CA of the whole cluster: the rows and users are kept.")
final class DbAcceptNewCaCommand extends CliCommand implements Callable<Integer> {

  DbAcceptNewCaCommand() {}

  @Override
  public Integer call() throws IOException {
    Path database = readableDatabase();
    try (DatabaseLock _ = DatabaseLock.acquireForReplacement(database)) {
      SnapshotFile.actor(database); // rejects other files
      ClusterIdentity.of(database).acceptingNewAuthority(true).saveTo(database);
    } catch (SqliteException | IllegalStateException e) {
      throw new CommandFailedException("cannot change " + database + ": " + e.getMessage());
    }
    printLine("The database " + database + " will belong to the CA of the node's next start.");
    return ExitCode.OK;
  }
}
