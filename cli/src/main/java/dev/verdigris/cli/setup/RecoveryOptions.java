package dev.verdigris.cli.setup;

import dev.verdigris.backup.Restore;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.DatabaseFile;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.node.storage.StagingDirectory;
import dev.verdigris.pki.LostCluster;
import dev.verdigris.pki.PkiException;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
              + " of any that the host has. Specify a file, or s3://BUCKET/KEY with the endpoint"
              + " and credentials in [backup.s3].")
  private @Nullable String backup;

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

  /// Set by [#check] if the backup is in a bucket.
  private @Nullable RemoteBackup remote;

  boolean restores() {
    return backup != null;
  }

  /// Checks the options, and changes nothing on the host.
  void check(Path config, Map<String, String> environment) throws IOException {
    if (backup == null) {
      if (keyFile != null || decision != null) {
        throw new CommandFailedException("--ca-key and --unverified-users require --restore");
      }
    } else if (backup.startsWith(RemoteBackup.SCHEME)) {
      remote = RemoteBackup.at(backup, config, environment);
    } else {
      DatabaseFile.requireReadableBackup(Path.of(backup));
    }
  }

  /// Replaces the database if a backup was specified, and returns the CA to keep, if any.
  @Nullable LostCluster restore(HostSetup setup, PrintWriter err)
      throws IOException, InterruptedException, PkiException, TlsException {
    if (backup == null) {
      return null;
    }
    if (remote == null) {
      return restoreFile(Path.of(backup), setup, err);
    }
    try (var staging = StagingDirectory.createFor(setup.layout().database(), ".downloading")) {
      Path file = staging.file("backup.db");
      setup.report("Downloading " + backup + ".");
      remote.download(file);
      return restoreFile(file, setup, err);
    }
  }

  private @Nullable LostCluster restoreFile(Path file, HostSetup setup, PrintWriter err)
      throws IOException, InterruptedException, PkiException, TlsException {
    LostCluster lost = readAuthority(file);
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
              file,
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
    return lost;
  }

  private @Nullable LostCluster readAuthority(Path file)
      throws IOException, PkiException, TlsException {
    try {
      return keyFile == null
          ? null
          : LostCluster.read(file, CertificateFiles.readKey(keyFile, null));
    } catch (SqliteException unreadable) {
      throw new CommandFailedException("cannot read " + backup + ": " + unreadable.message());
    }
  }
}
