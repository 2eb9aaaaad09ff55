package dev.verdigris.cli.setup;

import dev.verdigris.backup.Restore;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.DatabaseFile;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.pki.LostCluster;
import dev.verdigris.pki.PkiException;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options with which `init` recovers a cluster whose hosts are all lost.
final class RecoveryOptions {
  private enum Decision {
    KEEP,
    REMOVE
  }

  @Option(
      names = "--restore",
      paramLabel = "BACKUP",
      description =
          "Recover a cluster whose hosts are all lost: start with the data of this backup, in place"
              + " of any that the host has.")
  private @Nullable Path backup;

  @Option(
      names = "--ca-key",
      paramLabel = "FILE",
      description = "With --restore, keep the cluster's CA, whose key this is (default: a new CA).")
  private @Nullable Path keyFile;

  @Option(
      names = "--unverified-users",
      paramLabel = "ACTION",
      description =
          "With --restore, `keep` or `remove` the backup's users, some of which may have been"
              + " removed later (default: list them and fail).")
  private @Nullable Decision decision;

  /// Checks the options, and returns the CA to keep, if any.
  @Nullable LostCluster readAuthority() throws IOException, PkiException, TlsException {
    if (backup == null) {
      if (keyFile != null || decision != null) {
        throw new CommandFailedException("--ca-key and --unverified-users require --restore");
      }
      return null;
    }
    DatabaseFile.requireReadableBackup(backup);
    try {
      return keyFile == null
          ? null
          : LostCluster.read(backup, CertificateFiles.readKey(keyFile, null));
    } catch (SqliteException unreadable) {
      throw new CommandFailedException("cannot read " + backup + ": " + unreadable.message());
    }
  }

  /// Replaces the database if a backup was specified.
  void restore(HostSetup setup, PrintWriter err) throws IOException, InterruptedException {
    if (backup == null) {
      return;
    }
    Restore.UnverifiedUsers users =
        decision == null
            ? Restore.UnverifiedUsers.REJECT
            : Restore.UnverifiedUsers.valueOf(decision.name());
    Path database = setup.layout().database();
    setup.prepareToReplaceDatabase();
    Restore.Report report;
    try (var progress = new StageProgress(err);
        DatabaseLock lock = DatabaseLock.acquireForReplacement(database)) {
      report =
          Restore.run(
              backup,
              database,
              new Restore.Identity.Recovery(keyFile != null),
              new Restore.Policy(List.of(), true, users),
              progress::update);
      lock.databaseReplaced();
    }
    report.notes().forEach(note -> setup.report("Note: " + TerminalText.visible(note)));
    setup.report(
        "Restored "
            + backup
            + (keyFile != null
                ? " with its CA, and revoked the lost nodes."
                : " under a new CA. Give clients the new "
                    + setup.layout().publicAuthority()
                    + "."));
  }
}
