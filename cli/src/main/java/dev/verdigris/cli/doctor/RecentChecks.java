package dev.verdigris.cli.doctor;

import java.util.ArrayList;
import java.util.List;

/// Checks the counters that have risen in the last minutes. Their totals would report a past problem
/// until the node restarts.
final class RecentChecks {
  private static final String RECENTLY = "in the last 5 minutes, ";

  private RecentChecks() {}

  /// @param stats the response to `"Stats"`
  static List<Finding> examine(AdminResponse stats) {
    if (!stats.has("recent")) { // 0.6.0 has only totals
      return List.of();
    }
    AdminResponse recent = stats.at("recent");
    var findings = new ArrayList<Finding>();
    // A new host announces itself before it adopts the ID of a recovered cluster. A node that stays
    // in another cluster keeps trying.
    if (recent.number("other_cluster") > 0
        && stats.number("membership", "other_cluster") > 2 * stats.number("membership", "alive")) {
      findings.add(
          Finding.fault(
              RECENTLY
                  + Finding.count(recent.number("other_cluster"), "packet", "packets")
                  + " arrived from nodes with a different cluster ID or gossip.member_id; such"
                  + " nodes are ignored",
              "if they should be in the same cluster, compare `verdigris status` on both and move"
                  + " one with `verdigris cluster set-id`"));
    }
    if (recent.number("members_refused") > 0) {
      findings.add(
          Finding.fault(
              "the cluster exceeds the per-node member limit",
              "split the cluster with `verdigris cluster set-id`"));
    }
    if (recent.number("pauses") > 0) {
      findings.add(
          Finding.notice(
              RECENTLY
                  + "the process was paused "
                  + Finding.count(recent.number("pauses"), "time", "times")
                  + " for more than 200 ms; peers suspect a node that pauses for seconds",
              "once during a start is harmless; otherwise check for a busy or suspended host,"
                  + " swapping, or a heap that is too small"));
    }
    if (recent.number("dropped") > 0) {
      findings.add(
          Finding.notice(
              RECENTLY
                  + "the node was overloaded: "
                  + recent.number("dropped")
                  + " messages were dropped; sync recovers their changes",
              "if this lasts, give the node more CPU or reduce write bursts"));
    }
    if (recent.number("readers_ended") > 0) {
      findings.add(
          Finding.notice(
              RECENTLY
                  + recent.number("readers_ended")
                  + " queries were cancelled because they prevented a checkpoint of the write-ahead"
                  + " log",
              "read large results in pages, or raise perf.wal_threshold_mb"));
    }
    return findings;
  }
}
