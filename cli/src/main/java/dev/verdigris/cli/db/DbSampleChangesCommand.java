package dev.verdigris.cli.db;

import dev.verdigris.cli.output.InfoLine;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.DatabaseFile;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.node.storage.ChangeSamples;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Writes the most recent changes to files in their wire encoding.
@Command(
    name = "sample-changes",
    description = "Write the most recent transactions to files, encoded as they are sent to peers.")
final class DbSampleChangesCommand implements Callable<Integer> {
  @Option(
      names = "--out",
      paramLabel = "DIR",
      required = true,
      description = "Output directory, which is created if necessary.")
  private Path directory = Path.of("");

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "5000",
      description = "Maximum number of transactions (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Spec private CommandSpec spec;

  DbSampleChangesCommand() {}

  @Override
  public Integer call() throws IOException {
    if (limit < 1) {
      throw new ParameterException(spec.commandLine(), "--limit must be at least 1");
    }
    Path database = GlobalOptions.of(spec).target().database();
    DatabaseFile.requireReadable(database, "--db-path");
    int files;
    try {
      files = ChangeSamples.write(database, directory, limit);
    } catch (SqliteException | IllegalStateException e) {
      throw new CommandFailedException("cannot read " + database + ": " + e.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    InfoLine.print(out, "verdigris", "wrote " + files + " files to " + directory);
    out.flush();
    return ExitCode.OK;
  }
}
