package dev.verdigris.cli.db;

import dev.verdigris.admin.RecoverRows;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.DatabaseFile;
import dev.verdigris.client.AdminClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// Makes a running node bring rows back from a backup. Ctrl-C cancels the operation.
@Command(
    name = "recover",
    description =
        "Bring deleted or overwritten rows of a table back from a backup, as one replicated"
            + " transaction of the running node. Rows that the backup lacks are kept.")
final class DbRecoverCommand extends CliCommand implements Callable<Integer> {
  @Option(
      names = "--from",
      paramLabel = "BACKUP",
      required = true,
      description = "Backup file, which the node must be able to read. It is not modified.")
  private Path backup = Path.of("");

  @Option(
      names = "--table",
      paramLabel = "TABLE",
      required = true,
      description = "The table, by its current name.")
  private String table = "";

  @Option(
      names = "--where",
      paramLabel = "CONDITION",
      description = "Recover only the backup's rows that match this SQL condition.")
  private @Nullable String where;

  @Option(
      names = "--dropped",
      paramLabel = "IDENTITY",
      description =
          "Read the rows that remain of this dropped table, as `verdigris db schema` lists it"
              + " under `absent`.")
  private @Nullable String dropped;

  @Option(names = "--dry-run", description = "Report what would change, and change nothing.")
  private boolean isDryRun;

  @Option(names = "--json", description = "Print the summary as JSON.")
  private boolean asJson;

  DbRecoverCommand() {}

  @Override
  public Integer call() {
    if (!Files.exists(backup) || Files.isDirectory(backup)) {
      DatabaseFile.requireReadableBackup(backup); // reports the cause
    }
    var request =
        new RecoverRows(backup.toAbsolutePath().toString(), table, where, isDryRun, false, dropped);
    try (var progress = new StageProgress(err());
        AdminClient admin = target().admin()) {
      request.send(admin, _ -> {}, reply -> show(reply, progress));
    }
    return ExitCode.OK;
  }

  private void show(@Nullable Object reply, StageProgress progress) {
    RecoverRows.Progress update = RecoverRows.Progress.fromJson(reply);
    if (update != null) {
      progress.update(update.stage(), update.rows());
    } else {
      progress.end();
      printLine(asJson ? PrettyJson.of(reply) : summary(RecoverRows.Result.fromJson(reply)));
    }
  }

  private static String summary(RecoverRows.Result result) {
    var lines = new ArrayList<String>();
    lines.add(
        "Rows of table %s selected in the backup: %,d"
            .formatted(result.table(), result.selected()));
    lines.add(
        "  missing, %s: %,d"
            .formatted(result.isDryRun() ? "would be inserted" : "inserted", result.inserted()));
    lines.add(
        "  different, %s: %,d"
            .formatted(result.isDryRun() ? "would be updated" : "updated", result.updated()));
    lines.add("  unchanged: %,d".formatted(result.unchanged()));
    if (!result.ignoredColumns().isEmpty()) {
      lines.add(
          "Note: the table no longer has these columns: "
              + String.join(", ", result.ignoredColumns()));
    }
    if (!result.newColumns().isEmpty()) {
      lines.add(
          "Note: the backup lacks these columns, which keep their values or get their defaults: "
              + String.join(", ", result.newColumns()));
    }
    if (!result.unwrittenColumns().isEmpty()) {
      lines.add(
          "Warning: some rows are older than these columns, and have no stored value for them: "
              + String.join(", ", result.unwrittenColumns())
              + ". Missing rows get the present default, which is wrong if a migration has changed"
              + " it since it added the column.");
    }
    if (result.isDryRun()) {
      lines.add("This was a dry run; no row was changed.");
    }
    return lines.stream().map(TerminalText::visible).collect(Collectors.joining("\n"));
  }
}
