package dev.verdigris.cli.doctor;

import dev.verdigris.admin.StatsReply;
import java.util.ArrayList;
import java.util.List;

/// Checks the counters that have risen in the last minutes. Their totals would report a past problem
/// until the node restarts.
final class RecentChecks {
  private static final String RECENTLY = "in the last 5 minutes, ";

  private RecentChecks() {}

  static List<Finding> examine(StatsReply stats) {
    if (stats.recent() == null) { // 0.6.0 has only totals
      return List.of();
    }
    StatsReply.Recent recent = stats.recent();
    var findings = new ArrayList<Finding>();
    // A new host announces itself before it adopts the ID of a recovered cluster. A node that stays
    // in another cluster keeps trying.
    if (recent.otherCluster() > 0
        && stats.membership().otherCluster() > 2 * stats.membership().alive()) {
      findings.add(
          Finding.fault(
              RECENTLY
                  + Finding.count(recent.otherCluster(), "packet", "packets")
                  + " arrived from nodes with a different cluster ID or gossip.member_id; such"
                  + " nodes are ignored",
              "if they should be in the same cluster, compare `verdigris status` on both and move"
                  + " one with `verdigris cluster set-id`"));
    }
    if (recent.membersRejected() > 0) {
      findings.add(
          Finding.fault(
              "the cluster exceeds the per-node member limit",
              "split the cluster with `verdigris cluster set-id`"));
    }
    if (recent.pauses() > 0) {
      findings.add(
          Finding.notice(
              RECENTLY
                  + "the process was paused "
                  + Finding.count(recent.pauses(), "time", "times")
                  + " for more than 200 ms; peers suspect a node that pauses for seconds",
              "once during a start is harmless; otherwise check for a busy or suspended host,"
                  + " swapping, or a heap that is too small"));
    }
    if (recent.dropped() > 0) {
      findings.add(
          Finding.notice(
              RECENTLY
                  + "the node was overloaded: "
                  + recent.dropped()
                  + " messages were dropped; sync recovers their changes",
              "if this lasts, give the node more CPU or reduce write bursts"));
    }
    if (recent.readersInterrupted() > 0) {
      findings.add(
          Finding.notice(
              RECENTLY
                  + recent.readersInterrupted()
                  + " queries were cancelled because they prevented a checkpoint of the write-ahead"
                  + " log",
              "read large results in pages, or raise perf.wal_threshold_mb"));
    }
    return findings;
  }
}
