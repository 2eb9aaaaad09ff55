package dev.verdigris.cli.doctor;

import java.util.ArrayList;
import java.util.List;

/// How a node stands among the others.
public final class Peers {
  /// What is missing for less is on its way.
  private static final double BEHIND_SECONDS_MIN = 10;

  private static final long UNREACHED_SECONDS_MIN = 10;

  /// How many of a kind are named one by one.
  private static final int NAMED_MAX = 10;

  private final List<Finding> findings = new ArrayList<>();

  private Peers() {}

  /// @param stats of `"Stats"`
  /// @param lags of `{"Cluster":"Lag"}`: the node's own, then one of each member
  /// @param unreached of `{"Cluster":"Unreached"}`
  public static List<Finding> examine(Answer stats, List<Answer> lags, List<Answer> unreached) {
    var peers = new Peers();
    peers.connections(stats, unreached);
    peers.membership(stats.at("membership"));
    peers.clocks(stats.at("clocks"));
    peers.lag(stats.number("peers"), lags.getFirst());
    lags.stream()
        .skip(1)
        .filter(lag -> !lag.at("seconds").isNull() && lag.real("seconds") >= BEHIND_SECONDS_MIN)
        .limit(NAMED_MAX)
        .forEach(peers::lagOf);
    peers.losses(stats);
    return peers.findings;
  }

  private void connections(Answer stats, List<Answer> unreached) {
    for (Answer peer : unreached.stream().limit(NAMED_MAX).toList()) {
      if (peer.number("seconds") >= UNREACHED_SECONDS_MIN) {
        findings.add(
            Finding.fault(
                "cannot reach "
                    + peer.text("addr")
                    + " for "
                    + peer.number("seconds")
                    + " s: "
                    + peer.text("why"),
                "see that the node"
                    + " runs there, that UDP is let through in both directions, and that both"
                    + " have certificates of one authority"));
      }
    }
    if (stats.number("peers") == 0
        && unreached.isEmpty()
        && stats.number("membership", "down") == 0) {
      findings.add(
          Finding.notice(
              "the node is alone, and knows of nobody else",
              "if it belongs to a cluster, name some of its nodes in gossip.bootstrap"));
    }
  }

  private void membership(Answer members) {
    if (members.number("other_cluster") > 0) {
      findings.add(
          Finding.fault(
              Finding.count(members.number("other_cluster"), "packet", "packets")
                  + " came from nodes with another cluster id or"
                  + " gossip.member_id, which are not heard",
              "if they belong together, compare `verdigris status` on both and move one with"
                  + " `verdigris cluster set-id`"));
    }
    long down = members.number("missed"); // who leaves says goodbye
    boolean hearsNobody = down > 0 && members.number("alive") == 0;
    if (hearsNobody) {
      findings.add(
          Finding.fault(
              "this node hears nobody: "
                  + Finding.count(down, "member is down", "members are down"),
              "if they run, see"
                  + " to its network and certificates, and ask `verdigris doctor` on one"
                  + " of them"));
    } else if (down > 0) {
      findings.add(
          Finding.notice(
              Finding.count(down, "member is down", "members are down"),
              "`verdigris cluster membership-states` names them; who is gone for good is"
                  + " forgotten after a while"));
    }
    if (members.number("news_held_back") > 0) {
      findings.add(
          Finding.fault(
              "a member comes and goes all the time",
              "`verdigris cluster membership-states`, asked twice, shows whose `ts` changes:"
                  + " look at its log, memory and network"));
    }
    if (members.number("health") >= 3 && !hearsNobody) {
      findings.add(
          Finding.fault(
              "this node is too slow for its peers: it answers them late",
              "see what else uses its processors, and whether it swaps"));
    }
    if (members.number("pauses") > 0) {
      findings.add(
          Finding.notice(
              "the process has stood still "
                  + Finding.count(members.number("pauses"), "time", "times")
                  + " for so long that peers may have taken it for dead",
              "look for swapping, a suspended virtual machine, or a heap that is too small"));
    }
    if (members.number("members_refused") > 0) {
      findings.add(
          Finding.fault(
              "there are more members than a node can know",
              "part the cluster with `verdigris cluster set-id`"));
    }
  }

  private void clocks(Answer clocks) {
    if (clocks.flag("ours_unset") || clocks.flag("ours_wrong")) {
      findings.add(
          Finding.fault(
              "the clock of this host is wrong: "
                  + (clocks.flag("ours_unset")
                      ? "it was never set"
                      : "most other nodes agree on another time"),
              "set it right and keep it so with NTP (`timedatectl`); what was written"
                  + " meanwhile may win over newer values"));
    } else if (clocks.number("ahead") + clocks.number("behind") > 0) {
      findings.add(
          Finding.fault(
              "the clocks of "
                  + clocks.number("ahead")
                  + " nodes are"
                  + " ahead of this one's and of "
                  + clocks.number("behind")
                  + " behind, by more"
                  + " than ten seconds",
              "the log names them: set them right with NTP"));
    }
  }

  private void lag(long peers, Answer own) {
    if (own.number("versions") > 0 && own.real("seconds") >= BEHIND_SECONDS_MIN) {
      findings.add(
          Finding.fault(
              "this node is behind: "
                  + own.number("versions")
                  + " versions of "
                  + own.number("actors")
                  + " others are missing, for "
                  + Math.round(own.real("seconds"))
                  + " s",
              peers == 0
                  ? "it hears nobody: see to its connections first"
                  : "`verdigris sync lag` shows whether it catches up; if not, the nodes"
                      + " that have these versions are gone or cannot be reached"));
    }
  }

  private void lagOf(Answer peer) {
    findings.add(
        Finding.notice(
            peer.text("addr")
                + " is behind this node by "
                + peer.number("versions")
                + " versions, for "
                + Math.round(peer.real("seconds"))
                + " s",
            "run `verdigris doctor` there"));
  }

  private void losses(Answer stats) {
    long lost = stats.number("intake", "dropped") + stats.number("broadcast", "dropped");
    if (lost > 0) {
      findings.add(
          Finding.notice(
              "more came or was to be sent than the node could take: "
                  + lost
                  + " messages were dropped, and syncs have brought what was in them",
              "if the number goes on rising, give the node more processor time, or write"
                  + " less at once"));
    }
    if (stats.number("intake", "actors_refused") > 0) {
      findings.add(
          Finding.fault(
              "more actors have written than a node keeps books of",
              "docs/operations.md says how many; find out what makes new actors all the"
                  + " time"));
    }
  }
}
