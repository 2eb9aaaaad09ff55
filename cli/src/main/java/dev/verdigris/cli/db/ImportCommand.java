package dev.verdigris.cli.db;

import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.DatabaseFile;
import dev.verdigris.importer.CorrosionImport;
import dev.verdigris.importer.ImportException;
import dev.verdigris.importer.ImportReport;
import dev.verdigris.importer.InPlaceImport;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.storage.DatabaseFiles;
import dev.verdigris.node.storage.DatabaseLock;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// Creates a node's database from a Corrosion database.
@Command(name = "import", description = "Create a database from a Corrosion database or backup.")
public final class ImportCommand extends CliCommand implements Callable<Integer> {
  @Option(
      names = "--from",
      paramLabel = "FILE",
      required = true,
      description = "Corrosion database or backup. It is not modified, except with --in-place.")
  private Path from = Path.of("");

  @Option(
      names = "--to",
      paramLabel = "FILE",
      description =
          "Database file to create, which must not exist (default: --db-path, or db.path).")
  private @Nullable Path to;

  @Option(
      names = "--actor-id",
      paramLabel = "UUID",
      description =
          "Actor ID of the new database (default: that of the source, or a new ID for a backup).")
  private @Nullable UUID actor;

  @Option(
      names = "--in-place",
      description =
          "Replace the source with the new database, and keep the original as FILE.corrosion.")
  private boolean inPlace;

  ImportCommand() {}

  @Override
  public Integer call() throws IOException {
    DatabaseFile.requireReadable(from, "--from");
    if (inPlace) {
      return importInPlace();
    }
    Path database = to != null ? to : target().database();

    long startNanos = System.nanoTime();
    ImportReport report;
    try (var progress = new StageProgress(err())) {
      report =
          CorrosionImport.run(
              new CorrosionImport.Request(
                  from,
                  database,
                  actor == null ? null : actorId(actor),
                  actorId(UUID.randomUUID()),
                  CorrosionConversion.now()),
              progress::update);
    } catch (ImportException e) {
      throw new CommandFailedException(String.valueOf(e.getMessage()));
    }
    DatabaseFiles.giveToNodeUser(database, database);
    print(report, database, (System.nanoTime() - startNanos) / 1e9);
    return ExitCode.OK;
  }

  private int importInPlace() throws IOException {
    if (to != null || actor != null) {
      throw usageError("--in-place cannot be combined with --to or --actor-id");
    }
    long startNanos = System.nanoTime();
    InPlaceImport.Result result;
    try (var progress = new StageProgress(err());
        DatabaseLock _ = DatabaseLock.acquireForReplacement(from)) {
      result = CorrosionConversion.convert(from, progress::update);
    }
    print(result.report(), from, (System.nanoTime() - startNanos) / 1e9);
    printLine("The original is " + result.original());
    return ExitCode.OK;
  }

  static ActorId actorId(UUID uuid) {
    return ActorId.ofBytes(
        ByteBuffer.allocate(ActorId.BYTES)
            .putLong(uuid.getMostSignificantBits())
            .putLong(uuid.getLeastSignificantBits())
            .array());
  }

  private void print(ImportReport report, Path database, double seconds) {
    PrintWriter out = out();
    out.print("Imported %s into %s in %.1f s.%n".formatted(from, database, seconds));
    out.print(
        "Actor %s%s%n"
            .formatted(
                report.actor().toUuidString(),
                report.isNewActor() ? " (generated because the source has no actor ID)" : ""));
    for (ImportReport.Table table : report.tables()) {
      out.print(
          "Table %s: %,d rows, %,d tombstones%n"
              .formatted(table.name(), table.rows(), table.tombstones()));
    }
    out.print(
        "%,d rows, %,d tombstones, %,d non-replicated tables%n"
            .formatted(report.rows(), report.tombstones(), report.localTables()));
    out.print(
        "%,d sites, %,d versions with current data, %,d missing, %,d partial%n"
            .formatted(report.sites(), report.versions(), report.missing(), report.partials()));
    report.notes().forEach(note -> out.print("Note: " + note + "\n"));
    out.flush();
  }
}
