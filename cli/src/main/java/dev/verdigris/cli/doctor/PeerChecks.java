package dev.verdigris.cli.doctor;

import dev.verdigris.admin.HostReply;
import dev.verdigris.admin.LagReply;
import dev.verdigris.admin.MembershipCounters;
import dev.verdigris.admin.StatsReply;
import dev.verdigris.admin.UnreachablePeerReply;
import dev.verdigris.node.status.ProblemCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /// @param lags the response to `{"Cluster":"Lag"}`: this node's lag, followed by each member's
  /// @param reported the addresses of further unreachable peers, which another check reports
  static List<Finding> examine(
      StatsReply stats,
      List<LagReply> lags,
      List<UnreachablePeerReply> unreached,
      Set<String> reported,
      HostNames names) {
    var checks = new PeerChecks(names);
    checks.checkConnections(stats, liveMembersFirst(unreached, lags), reported);
    checks.checkStability(stats.membership());
    checks.checkClocks(stats.clocks());
    int findingsWithoutLag = checks.findings.size();
    if (lags.getFirst() instanceof LagReply.Total own) {
      checks.checkOwnLag(stats.peers(), own);
    }
    peersOf(lags)
        .filter(lag -> lag.seconds() != null && lag.seconds() >= BEHIND_SECONDS_MIN)
        .limit(REPORTED_PEERS_MAX)
        .forEach(checks::reportPeerLag);
    checks.findings.addAll(LoadChecks.examine(stats, checks.findings.size() > findingsWithoutLag));
    checks.checkRetention(stats.tombstones());
    return checks.findings;
  }

  private static Stream<LagReply.OfPeer> peersOf(List<LagReply> lags) {
    return lags.stream()
        .flatMap(each -> each instanceof LagReply.OfPeer peer ? Stream.of(peer) : Stream.empty());
  }

  /// Hosts that are gone have been unreachable for the longest, and would hide the running ones.
  private static List<UnreachablePeerReply> liveMembersFirst(
      List<UnreachablePeerReply> unreached, List<LagReply> lags) {
    Set<String> live = peersOf(lags).map(LagReply.OfPeer::address).collect(Collectors.toSet());
    return unreached.stream()
        .sorted(Comparator.comparing(peer -> !live.contains(peer.address())))
        .toList();
  }

  /// A peer is usually both unreachable and down, and all of them are if this node is isolated. Each
  /// appears in one finding.
  private void checkConnections(
      StatsReply stats, List<UnreachablePeerReply> unreached, Set<String> reported) {
    List<UnreachablePeerReply> lasting =
        unreached.stream().filter(peer -> peer.seconds() >= UNREACHED_SECONDS_MIN).toList();
    var addresses = new HashSet<>(reported);
    lasting.forEach(peer -> addresses.add(peer.address()));
    long down = stats.membership().failed(); // excludes members that left gracefully
    long total = Math.max(down, names.down().size());
    List<String> others = names.without(addresses).down();
    if (down > 0 && stats.membership().alive() == 0) {
      reportIsolation(describeDown(total, others), lasting);
      return;
    }
    reportUnreachable(lasting);
    long unreported = total - (names.down().size() - others.size());
    if (unreported > 0) {
      findings.add(
          Finding.notice(
              describeDown(unreported, others),
              "list them with `verdigris members --problems`; start their nodes, or retire those"
                  + " that are gone for good with `verdigris node remove NAME`"));
    }
    if (stats.peers() == 0 && unreached.isEmpty() && stats.membership().down() == 0) {
      findings.add(
          Finding.notice(
                  "the node has no known peers",
                  "if it belongs to a cluster, list some of the other nodes in gossip.bootstrap")
              .explaining(ProblemCode.ISOLATED));
    }
  }

  private void reportIsolation(String down, List<UnreachablePeerReply> unreached) {
    findings.add(
        Finding.fault(
                unreached.stream()
                    .limit(REPORTED_PEERS_MAX)
                    .map(peer -> "\n  " + describe(peer))
                    .collect(Collectors.joining("", "this node is isolated: " + down, "")),
                "start them or, if they are running, check this node's network and certificates,"
                    + " and run `verdigris doctor` on one of them; retire those that are gone for"
                    + " good with `verdigris node remove NAME`")
            .explaining(ProblemCode.ISOLATED));
  }

  private void reportUnreachable(List<UnreachablePeerReply> unreached) {
    for (UnreachablePeerReply peer : unreached.stream().limit(REPORTED_PEERS_MAX).toList()) {
      findings.add(
          Finding.fault(
                  describe(peer),
                  "check that the peer is running, that UDP and TCP are allowed to its port, and"
                      + " that both nodes have certificates from the same CA; if the peer is gone"
                      + " for good, wait until the cluster forgets it, or retire it now with"
                      + " `verdigris node remove NAME`; also remove it from any gossip.bootstrap")
              .explaining(ProblemCode.ISOLATED));
    }
    if (unreached.size() > REPORTED_PEERS_MAX) {
      findings.add(
          Finding.notice(
              Finding.count(
                  unreached.size() - REPORTED_PEERS_MAX,
                  "more peer is unreachable",
                  "more peers are unreachable"),
              "list them with `verdigris members --problems`"));
    }
  }

  private String describe(UnreachablePeerReply peer) {
    return names.at(peer.address())
        + " has been unreachable for "
        + peer.seconds()
        + " s: "
        + peer.reason();
  }

  private void checkStability(MembershipCounters members) {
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
    boolean hasLostAllMembers = members.alive() == 0 && members.suspected() + members.down() > 0;
    if (members.health() >= 3 && !hasLostAllMembers) {
      findings.add(
          Finding.fault(
              "this node responds too slowly to its peers",
              "check the host for CPU contention and swapping"));
    }
  }

  private static String describeDown(long count, List<String> down) {
    return Finding.count(count, "member is down", "members are down")
        + (down.isEmpty() ? "" : ": " + Finding.some(down));
  }

  private void checkClocks(StatsReply.Clocks clocks) {
    if (clocks.isLocalUnset() || clocks.isLocalSkewed()) {
      findings.add(
          Finding.fault(
              "the clock of this host is wrong: "
                  + (clocks.isLocalUnset()
                      ? "it was never set"
                      : "it differs from the clocks of most other nodes"),
              "synchronize the clock with NTP (`timedatectl`)"));
    } else if (clocks.ahead() + clocks.behind() > 0) {
      List<String> actors = Objects.requireNonNullElse(clocks.actors(), List.of());
      List<String> skewed = names.matching(host -> actors.contains(host.id()));
      findings.add(
          Finding.fault(
              "peer clocks differ from this node's by more than 10 s: "
                  + clocks.ahead()
                  + " ahead, "
                  + clocks.behind()
                  + " behind"
                  + (skewed.isEmpty() ? "" : " (" + Finding.some(skewed) + ")"),
              "synchronize their clocks with NTP"));
    }
  }

  private void checkOwnLag(long peers, LagReply.Total ownLag) {
    if (ownLag.versions() > 0 && ownLag.seconds() >= BEHIND_SECONDS_MIN) {
      // It comes first, because a full link also makes peers look unreachable or slow.
      findings.addFirst(
          Finding.fault(
                  "this node is behind: "
                      + ownLag.versions()
                      + " versions from "
                      + Finding.count(ownLag.actors(), "writer", "writers")
                      + " have been missing for "
                      + Math.round(ownLag.seconds())
                      + " s",
                  peers == 0
                      ? "the node has no peers; fix its connectivity first"
                      : "run this command again to see whether it is catching up; if not, its links"
                          + " or its CPU cannot keep up with the writes, or the nodes that have"
                          + " these versions are down or unreachable")
              .explaining(ProblemCode.NOT_CAUGHT_UP));
    }
  }

  private void reportPeerLag(LagReply.OfPeer peer) {
    findings.add(
        Finding.notice(
            Objects.requireNonNullElse(peer.name(), peer.address())
                + " is "
                + peer.versions()
                + " versions behind this node and has been lagging for "
                + Math.round(Objects.requireNonNull(peer.seconds()))
                + " s",
            "run `verdigris doctor` on that node"));
  }

  private void checkRetention(StatsReply.Tombstones deletions) {
    if (deletions.keepsGrowing()) {
      findings.add(
          Finding.notice(
              "tables without a retention keep the tombstones of "
                  + (deletions.withoutRetention() != null ? deletions.withoutRetention() + " " : "")
                  + "deleted rows forever",
              "set reaper.retention to more than your longest outage, such as \"30d\", on one node"
                  + " and run `verdigris reload` (docs/operations/tombstones.md)"));
    }
  }
}
