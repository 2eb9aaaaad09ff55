package dev.verdigris.cli.doctor;

import java.util.List;

/// Whether a node that backs itself up still does.
public final class Backups {
  private Backups() {}

  /// @param stats of `"Stats"`
  public static List<Finding> examine(Answer stats) {
    if (!stats.has("backup")) {
      return List.of();
    }
    Answer backup = stats.at("backup");
    boolean isFailing =
        backup.has("failed_at")
            && (!backup.has("made_at")
                || backup.text("failed_at").compareTo(backup.text("made_at")) > 0);
    return isFailing
        ? List.of(
            Finding.fault(
                "the node cannot back itself up: "
                    + backup.text("failed_reason")
                    + (backup.has("made_at")
                        ? "; the latest backup is of " + backup.text("made_at")
                        : "; it knows of no earlier backup"),
                "see to the place that [backup] names; it is tried again by itself"))
        : List.of();
  }
}
