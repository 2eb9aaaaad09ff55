package dev.verdigris.cli.doctor;

import java.util.List;
import java.util.stream.Collectors;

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
    return isFailing
        ? List.of(
            Finding.fault(
                "the scheduled backup failed: "
                    + backup.text("failed_reason")
                    + (backup.has("made_at")
                        ? "; the last successful backup was at " + backup.text("made_at")
                        : "; no earlier backup is known"),
                "check the destination configured in [backup]; the node retries automatically"))
        : retention(backup);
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
