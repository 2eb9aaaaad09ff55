package dev.verdigris.cli.doctor;

import dev.verdigris.backup.component.LatestBackup;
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

  /// @param stats the response to `"Stats"`
  public static List<Finding> examine(AdminResponse stats) {
    if (!stats.has("backup")) {
      return List.of();
    }
    AdminResponse backup = stats.at("backup");
    if (backup.has("waiting") && backup.flag("waiting")) {
      return List.of(
          Finding.notice(
              "the node makes no scheduled backup until it has caught up with its peers",
              "if this lasts, check `verdigris cluster lag` and gossip.bootstrap; `verdigris"
                  + " backup` saves the data that the node has"));
    }
    boolean isFailing =
        backup.has("failed_at")
            && (!backup.has("made_at")
                || backup.text("failed_at").compareTo(backup.text("made_at")) > 0);
    // A small disk must not fail the health checks of an operator who has not asked for backups.
    boolean isDefault = backup.has("default_folder") && backup.flag("default_folder");
    return isFailing
        ? List.of(
            new Finding(
                isDefault ? Finding.Level.NOTICE : Finding.Level.FAULT,
                "the scheduled backup failed: "
                    + backup.text("failed_reason")
                    + (backup.has("made_at")
                        ? "; the last successful backup was at " + backup.text("made_at")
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
                  + " or by release 0.6.0 are not reported"));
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

  private static List<Finding> retention(AdminResponse backup) {
    return backup.has("retention_failed_reason")
        ? List.of(
            Finding.notice(
                "old backups may accumulate: " + backup.text("retention_failed_reason"),
                "let the node list and delete files at the destination in [backup], and check the"
                    + " disk of db.path"))
        : List.of();
  }

  /// @param files the response to `{"Backups":"Unmanaged"}`
  static List<Finding> unmanaged(AdminResponse files) {
    long count = files.number("count");
    if (count == 0) {
      return List.of();
    }
    String names =
        files.list("names").stream()
            .limit(SHOWN_NAMES_MAX)
            .map(AdminResponse::text)
            .collect(Collectors.joining(", "));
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
