package dev.verdigris.cli.doctor;

import java.util.List;

/// Checks that a node's scheduled backups succeed.
public final class BackupChecks {
  private BackupChecks() {}

  /// @param stats the response to `"Stats"`
  public static List<Finding> examine(AdminResponse stats) {
    if (!stats.has("backup")) {
      return List.of();
    }
    AdminResponse backup = stats.at("backup");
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
        : List.of();
  }
}
