package dev.verdigris.cli.doctor;

import dev.verdigris.admin.HostReply;
import dev.verdigris.admin.JsonFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks a node's connections, membership, clock and replication lag.
final class PeerChecks {
  /// Versions that have been missing for a shorter time are probably still in transit.
  private static final double BEHIND_SECONDS_MIN = 10;

  private static final long UNREACHED_SECONDS_MIN = 10;

  /// The maximum number of peers that are reported individually for each kind of finding.
  private static final int REPORTED_PEERS_MAX = 10;

  private final List<Finding> findings = new ArrayList<>();

  private final HostNames names;

  private PeerChecks(HostNames names) {
    this.names = names;
  }

  /// @param stats the response to `"Stats"`
  /// @param lags the response to `{"Cluster":"Lag"}`: this node's lag, followed by each member's
  /// @param unreached the response to `{"Cluster":"Unreached"}`
  static List<Finding> examine(
      AdminResponse stats,
      List<AdminResponse> lags,
      List<AdminResponse> unreached,
      HostNames names) {
    var checks = new PeerChecks(names);
    checks.checkConnections(stats, liveMembersFirst(unreached, lags));
    checks.checkMembership(stats.at("membership"));
    checks.checkClocks(stats.at("clocks"));
    checks.checkOwnLag(stats.number("peers"), lags.getFirst());
    lags.stream()
        .skip(1)
        .filter(lag -> !lag.at("seconds").isNull() && lag.real("seconds") >= BEHIND_SECONDS_MIN)
        .limit(REPORTED_PEERS_MAX)
        .forEach(checks::reportPeerLag);
    checks.checkRetention(stats.at("deletions"));
    return checks.findings;
  }

  /// Hosts that are gone have been unreachable for the longest, and would hide the running ones.
  private static List<AdminResponse> liveMembersFirst(
      List<AdminResponse> unreached, List<AdminResponse> lags) {
    Set<String> live =
        lags.stream()
            .filter(lag -> lag.has("addr"))
            .map(lag -> lag.text("addr"))
            .collect(Collectors.toSet());
    return unreached.stream()
        .sorted(Comparator.comparing(peer -> !live.contains(peer.text("addr"))))
        .toList();
  }

  private void checkConnections(AdminResponse stats, List<AdminResponse> unreached) {
    List<AdminResponse> lasting =
        unreached.stream().filter(peer -> peer.number("seconds") >= UNREACHED_SECONDS_MIN).toList();
    for (AdminResponse peer : lasting.stream().limit(REPORTED_PEERS_MAX).toList()) {
      findings.add(
          Finding.fault(
              names.at(peer.text("addr"))
                  + " has been unreachable for "
                  + peer.number("seconds")
                  + " s: "
                  + peer.text("why"),
              "check that the peer is running, that UDP and TCP are allowed to its port, and that"
                  + " both nodes have certificates from the same CA; if the peer is gone for"
                  + " good, wait until the cluster forgets it, or retire it now with `verdigris"
                  + " node remove NAME`; also remove it"
                  + " from any gossip.bootstrap"));
    }
    if (lasting.size() > REPORTED_PEERS_MAX) {
      findings.add(
          Finding.notice(
              Finding.count(
                  lasting.size() - REPORTED_PEERS_MAX,
                  "more peer is unreachable",
                  "more peers are unreachable"),
              "list them with `verdigris members --problems`"));
    }
    if (stats.number("peers") == 0
        && unreached.isEmpty()
        && stats.number("membership", "down") == 0) {
      findings.add(
          Finding.notice(
              "the node has no known peers",
              "if it belongs to a cluster, list some of the other nodes in gossip.bootstrap"));
    }
  }

  private void checkMembership(AdminResponse members) {

    long down = members.number("missed"); // excludes members that left gracefully
    boolean isIsolated = down > 0 && members.number("alive") == 0;
    if (isIsolated) {
      findings.add(
          Finding.fault(
              "this node is isolated: " + describeDown(down),
              "if they are running, check this node's network and certificates, and run `verdigris"
                  + " doctor` on one of them"));
    } else if (down > 0) {
      findings.add(
          Finding.notice(
              describeDown(down),
              "list them with `verdigris members --problems`, and retire those that are gone"
                  + " for good with `verdigris node remove NAME`"));
    }
    List<String> flapping = names.matching(HostReply::isFlapping);
    if (!flapping.isEmpty()) {
      findings.add(
          Finding.fault(
              Finding.count(flapping.size(), "member is", "members are")
                  + " flapping between up and down: "
                  + Finding.some(flapping),
              "check the log, memory and network there; this finding ends after 2 stable minutes"));
    }
    // Probes of members that are gone also raise the score, although this node is not slow.
    boolean hasLostAllMembers =
        members.number("alive") == 0 && members.number("suspected") + members.number("down") > 0;
    if (members.number("health") >= 3 && !hasLostAllMembers) {
      findings.add(
          Finding.fault(
              "this node responds too slowly to its peers",
              "check the host for CPU contention and swapping"));
    }
  }

  private String describeDown(long count) {
    List<String> down = names.down();
    return Finding.count(Math.max(count, down.size()), "member is down", "members are down")
        + (down.isEmpty() ? "" : ": " + Finding.some(down));
  }

  private void checkClocks(AdminResponse clocks) {
    if (clocks.flag("ours_unset") || clocks.flag("ours_wrong")) {
      findings.add(
          Finding.fault(
              "the clock of this host is wrong: "
                  + (clocks.flag("ours_unset")
                      ? "it was never set"
                      : "it differs from the clocks of most other nodes"),
              "synchronize the clock with NTP (`timedatectl`)"));
    } else if (clocks.number("ahead") + clocks.number("behind") > 0) {
      List<String> actors = JsonFields.texts(clocks.json(), "actors");
      List<String> skewed = names.matching(host -> actors.contains(host.id()));
      findings.add(
          Finding.fault(
              "peer clocks differ from this node's by more than 10 s: "
                  + clocks.number("ahead")
                  + " ahead, "
                  + clocks.number("behind")
                  + " behind"
                  + (skewed.isEmpty() ? "" : " (" + Finding.some(skewed) + ")"),
              "synchronize their clocks with NTP"));
    }
  }

  private void checkOwnLag(long peers, AdminResponse ownLag) {
    if (ownLag.number("versions") > 0 && ownLag.real("seconds") >= BEHIND_SECONDS_MIN) {
      findings.add(
          Finding.fault(
              "this node is behind: "
                  + ownLag.number("versions")
                  + " versions from "
                  + ownLag.number("actors")
                  + " actors have been missing for "
                  + Math.round(ownLag.real("seconds"))
                  + " s",
              peers == 0
                  ? "the node has no peers; fix its connectivity first"
                  : "check with `verdigris sync lag` whether it is catching up; if not, the nodes"
                      + " that have these versions are down or unreachable"));
    }
  }

  private void reportPeerLag(AdminResponse peer) {
    findings.add(
        Finding.notice(
            peer.text(peer.has("name") ? "name" : "addr")
                + " is "
                + peer.number("versions")
                + " versions behind this node and has been lagging for "
                + Math.round(peer.real("seconds"))
                + " s",
            "run `verdigris doctor` on that node"));
  }

  private void checkRetention(AdminResponse deletions) {
    if (deletions.has("keeps_growing") && deletions.flag("keeps_growing")) {
      findings.add(
          Finding.notice(
              "tables without a retention keep the tombstones of "
                  + (deletions.has("without_retention")
                      ? deletions.number("without_retention") + " "
                      : "")
                  + "deleted rows forever",
              "set reaper.retention to more than your longest outage, such as \"30d\", on one node"
                  + " and run `verdigris reload` (docs/operations/tombstones.md)"));
    }
  }
}
