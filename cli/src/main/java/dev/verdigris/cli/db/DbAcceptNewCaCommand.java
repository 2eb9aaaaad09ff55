package dev.verdigris.cli.db;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.DatabaseFile;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.SnapshotFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// Keeps a database in use although its cluster's CA is replaced without a rotation.
@Command(
    name = "accept-new-ca",
    description =
        "Let a stopped node's database belong to the CA with which the node next starts. Use it"
            + " only when you replace the CA of the whole cluster: the rows and users are kept.")
final class DbAcceptNewCaCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  DbAcceptNewCaCommand() {}

  @Override
  public Integer call() throws IOException {
    Path database = GlobalOptions.of(spec).target().database();
    DatabaseFile.requireReadable(database, "--db-path");
    try (DatabaseLock _ = DatabaseLock.acquireForReplacement(database)) {
      SnapshotFile.actor(database); // rejects other files
      ClusterIdentity.of(database).acceptingNewAuthority(true).saveTo(database);
    } catch (SqliteException | IllegalStateException e) {
      throw new CommandFailedException("cannot change " + database + ": " + e.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    out.print("The database " + database + " will belong to the CA of the node's next start.\n");
    out.flush();
    return ExitCode.OK;
  }
}
