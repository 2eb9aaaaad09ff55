package dev.verdigris.cli.doctor;

import dev.verdigris.admin.ComponentStats;
import dev.verdigris.backup.component.LatestBackup;
import dev.verdigris.backup.component.UnmanagedBackupsReply;
import dev.verdigris.cli.output.TimeText;
import dev.verdigris.cli.sql.TerminalText;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks that a node's scheduled backups succeed, and that something deletes the old ones.
public final class BackupChecks {
  private static final int SHOWN_NAMES_MAX = 20;

  private BackupChecks() {}

  public static List<Finding> examine(ComponentStats.@Nullable Backup backup) {
    if (backup == null) {
      return List.of();
    }

    if (backup.isWaiting() != null && backup.isWaiting()) {
      return List.of(
          Finding.notice(
              "the node makes no scheduled backup until it has caught up with its peers",
              "if this lasts, check `verdigris status` and gossip.bootstrap; `verdigris"
                  + " backup` saves the data that the node has"));
    }
    boolean isFailing =
        backup.failedAt() != null
            && (backup.succeededAt() == null
                || backup.failedAt().compareTo(backup.succeededAt()) > 0);
    // A small disk must not fail the health checks of an operator who has not asked for backups.
    boolean isDefault = backup.isDefaultFolder() != null && backup.isDefaultFolder();
    return isFailing
        ? List.of(
            new Finding(
                isDefault ? Finding.Level.NOTICE : Finding.Level.FAULT,
                "the scheduled backup failed: "
                    + backup.failure()
                    + (backup.succeededAt() != null
                        ? "; the last successful backup was at " + backup.succeededAt()
                        : "; no earlier backup is known"),
                (isDefault
                        ? "check db.default_backup_folder"
                        : "check the destination configured in [backup]")
                    + "; the node retries automatically"))
        : retention(backup);
  }

  /// Reports a cluster in which no node has recently made a scheduled backup.
  static List<Finding> ofCluster(@Nullable LatestBackup latest, Instant now) {
    if (latest == null) {
      return List.of(
          Finding.notice(
              "the cluster has no recent backup that this node knows of",
              "add [backup] to one node (docs/operations/backup.md); backups by `verdigris backup`"
                  + " are not reported"));
    }
    return latest.isOverdue(now)
        ? List.of(
            Finding.notice(
                "the cluster has no recent backup: "
                    + TerminalText.visible(latest.node())
                    + " made the last known one at "
                    + TimeText.of(latest.madeAt()),
                "run `verdigris doctor` on that node or, if it is gone, add [backup] to another"
                    + " (docs/operations/backup.md)"))
        : List.of();
  }

  private static List<Finding> retention(ComponentStats.Backup backup) {
    return backup.retentionFailure() != null
        ? List.of(
            Finding.notice(
                "old backups may accumulate: " + backup.retentionFailure(),
                "let the node list and delete files at the destination in [backup], and check the"
                    + " disk of db.path"))
        : List.of();
  }

  static List<Finding> unmanaged(UnmanagedBackupsReply files) {
    long count = files.count();
    if (count == 0) {
      return List.of();
    }
    String names = files.names().stream().limit(SHOWN_NAMES_MAX).collect(Collectors.joining(", "));

    return List.of(
        Finding.notice(
            "backup.keep does not cover "
                + Finding.count(count, "backup", "backups")
                + " of a removed host, another cluster or unknown origin: "
                + names
                + (count > SHOWN_NAMES_MAX ? " and " + (count - SHOWN_NAMES_MAX) + " more" : ""),
            "move them away from the destination in [backup], or delete those that you no longer"
                + " need"));
  }
}
