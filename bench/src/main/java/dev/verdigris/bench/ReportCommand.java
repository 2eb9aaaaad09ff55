package dev.verdigris.bench;

import dev.verdigris.bench.harness.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A subcommand that also writes its results to a file.
abstract class ReportCommand extends BenchCommand {
  static final Path OUTPUT_DIRECTORY = Path.of("bench", "target");

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "File to write the results to (default: bench/target/${COMMAND-NAME}.json).")
  private @Nullable Path json;

  /// Writes the file, prints the table, and returns the exit code.
  final int deliver(Report report) throws IOException {
    Path file = json == null ? OUTPUT_DIRECTORY.resolve(spec.name() + ".json") : json;
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    Files.writeString(file, report.json());
    print(report.table());
    return report.isComplete() ? 0 : 1;
  }
}
