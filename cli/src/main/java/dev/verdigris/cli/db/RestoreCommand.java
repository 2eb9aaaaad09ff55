package dev.verdigris.cli.db;

import dev.verdigris.backup.Restore;
import dev.verdigris.backup.Restore.Identity;
import dev.verdigris.cli.output.InfoLine;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.DatabaseFile;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.cli.support.Interruption;
import dev.verdigris.cli.support.Target;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.node.storage.DatabaseLock;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Replaces a stopped node's database with a backup.
@Command(name = "restore", description = "Replace a stopped node's database with a backup.")
public final class RestoreCommand implements Callable<Integer> {
  @Parameters(paramLabel = "PATH", description = "Backup file. It is not modified.")
  private Path backup = Path.of("");

  @Option(
      names = "--self-actor-id",
      description =
          "Keep the node's current actor ID and everything it has written, instead of generating a"
              + " new ID.")
  private boolean keepActorId;

  @Option(
      names = "--actor-id",
      paramLabel = "UUID",
      description = "Use this actor ID. Takes precedence over --self-actor-id.")
  private @Nullable UUID actor;

  @Mixin private RestoreOptions options = new RestoreOptions();

  @Spec private CommandSpec spec;

  RestoreCommand() {}

  @Override
  public Integer call() throws IOException {
    restore(spec, backup, identity(), options);
    return ExitCode.OK;
  }

  static void restore(CommandSpec spec, Path backup, Identity identity, RestoreOptions options)
      throws IOException {
    DatabaseFile.requireReadableBackup(backup);
    Target target = GlobalOptions.of(spec).target();
    Path database = target.database();
    Path subscriptions = target.subscriptions();
    Restore.Report report;
    var progress = new StageProgress(spec.commandLine().getErr());
    try (DatabaseLock lock = DatabaseLock.acquireForReplacement(database);
        Interruption interruption = Interruption.install()) {
      report =
          Restore.run(
              backup,
              database,
              identity,
              options.policy(target),
              interruptible(interruption, progress));
      lock.databaseReplaced(subscriptions);
    } finally {
      progress.end();
    }
    PrintWriter out = spec.commandLine().getOut();
    report.notes().forEach(note -> out.print("Note: " + TerminalText.visible(note) + "\n"));
    InfoLine.print(
        out, GlobalOptions.of(spec).programName(), "restored " + backup + " to " + database);
    out.flush();
  }

  private Identity identity() {
    if (actor != null) {
      return new Identity.Of(ImportCommand.actorId(actor));
    }
    return keepActorId ? new Identity.Own() : new Identity.Fresh();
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
