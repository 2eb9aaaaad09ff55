package dev.verdigris.cli;

import dev.verdigris.backup.Restore.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Puts a whole cluster back to a backup, node by node.
@Command(
    name = "reseed",
    description =
        "Have a stopped node begin a new cluster with the rows of a"
            + " backup. Run it on each node, with the same backup, to put all of them back.")
final class ReseedCommand implements Callable<Integer> {
  @Parameters(paramLabel = "PATH", description = "The backup; it is only read.")
  private Path backup = Path.of("");

  @Spec private CommandSpec spec;

  ReseedCommand() {}

  @Override
  public Integer call() throws IOException {
    RestoreCommand.restore(spec, backup, new Identity.NewCluster());
    return ExitCode.OK;
  }
}
