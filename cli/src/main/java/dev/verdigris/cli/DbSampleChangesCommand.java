package dev.verdigris.cli;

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

/// Writes the latest changes into files, as they are sent.
@Command(
    name = "sample-changes",
    description = "Write the latest transactions into files, as peers" + " get them.")
final class DbSampleChangesCommand implements Callable<Integer> {
  @Option(
      names = "--out",
      paramLabel = "FOLDER",
      required = true,
      description = "Where to; made if it is missing.")
  private Path folder = Path.of("");

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "5000",
      description = "How many transactions at most (${DEFAULT-VALUE}).")
  private int limit;

  @Spec private CommandSpec spec;

  DbSampleChangesCommand() {}

  @Override
  public Integer call() throws IOException {
    if (limit < 1) {
      throw new ParameterException(spec.commandLine(), "--limit must be 1 or more");
    }
    Path database = GlobalOptions.of(spec).target().database();
    DatabaseFile.requireReadable(database, "--db-path");
    int files;
    try {
      files = ChangeSamples.write(database, folder, limit);
    } catch (SqliteException | IllegalStateException e) {
      throw new CommandFailed("cannot read " + database + ": " + e.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    InfoLine.print(out, "verdigris", "wrote " + files + " files to " + folder);
    out.flush();
    return ExitCode.OK;
  }
}
