package dev.verdigris.cli.db;

import dev.verdigris.backup.Restore;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.DatabaseFile;
import dev.verdigris.cli.support.Interruption;
import dev.verdigris.cli.support.Target;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.node.storage.DatabaseLock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// What `restore` and `reseed` share: both replace a stopped node's database with a backup.
abstract class ReplaceDatabaseCommand extends CliCommand implements Callable<Integer> {
  @Parameters(paramLabel = "PATH", description = "Backup file. It is not modified.")
  private Path backup = Path.of("");

  @Mixin private RestoreOptions options = new RestoreOptions();

  /// Returns who the node is afterwards.
  abstract Restore.Identity identity();

  @Override
  public Integer call() throws IOException {
    DatabaseFile.requireReadableBackup(backup);
    Target target = target();
    Path database = target.database();
    Restore.Report report;

    try (var progress = new StageProgress(err());
        DatabaseLock lock = DatabaseLock.acquireForReplacement(database);
        Interruption interruption = Interruption.install()) {
      report =
          Restore.run(
              backup,
              database,
              identity(),
              options.policy(target),
              interruptible(interruption, progress));
      lock.databaseReplaced();
    }

    report.notes().forEach(note -> out().print("Note: " + TerminalText.visible(note) + "\n"));
    info(options().programName()).print("restored " + backup + " to " + database);
    return ExitCode.OK;
  }

  private static BackupProgress interruptible(Interruption interruption, StageProgress progress) {
    return (stage, done) -> {
      if (interruption.isRequested()) {
        throw new BackupRejectedException("interrupted; the database is unchanged");
      }
      progress.update(stage, done);
    };
  }
}
