package dev.verdigris.cli.db;

import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.node.storage.ChangeSamples;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// Writes the most recent changes to files in their wire encoding.
@Command(
    name = "sample-changes",
    description = "Write the most recent transactions to files, encoded as they are sent to peers.")
final class DbSampleChangesCommand extends CliCommand implements Callable<Integer> {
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

  DbSampleChangesCommand() {}

  @Override
  public Integer call() throws IOException {
    if (limit < 1) {
      throw usageError("--limit must be at least 1");
    }
    Path database = readableDatabase();
    int files;
    try {
      files = ChangeSamples.write(database, directory, limit);
    } catch (SqliteException | IllegalStateException e) {
      throw new CommandFailedException("cannot read " + database + ": " + e.getMessage());
    }
    info("verdigris").print("wrote " + files + " files to " + directory);
    return ExitCode.OK;
  }
}
