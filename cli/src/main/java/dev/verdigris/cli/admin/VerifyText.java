package dev.verdigris.cli.admin;

import static dev.verdigris.admin.JsonFields.number;

import dev.verdigris.admin.VerifyProgress;
import dev.verdigris.admin.VerifyReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/// Describes the replies of `cluster verify` for a terminal.
final class VerifyText {
  /// Further peers with the same status are only counted.
  private static final int LISTED_PEERS_MAX = 20;

  private VerifyText() {}

  static String progress(VerifyProgress update) {
    String peers =
        update.peersDone() > 0
            ? update.peersDone() + " of " + update.peers() + " peers done; "
            : "";
    return printable(
        peers
            + "table %s (%d of %d), %s so far"
                .formatted(
                    update.table(),
                    update.tablesDone() + 1,
                    update.tables(),
                    count(update.rows(), "row")));
  }

  static List<String> lines(VerifyReply report) {
    var lines = new ArrayList<String>();
    List<VerifyReply.Peer> peers = report.peers();
    List<VerifyReply.Difference> differences = report.differences();
    lines.addAll(peerLines(peers));
    report
        .unreadableTables()
        .forEach((table, error) ->
            lines.add("table " + table + ": cannot be read on this node: " + error));
    differences.forEach(difference -> lines.add(difference(difference, report)));
    long unlisted = report.repaired() + report.unrepaired() - differences.size();
    if (unlisted > 0) {
      lines.add("... and " + count(unlisted, "more difference"));
    }
    lines.add(summary(report));
    String mismatch = report.schemaMismatch();
    if (mismatch != null) {
      lines.add("Clients may see other rows here than on peers, because " + mismatch + ".");
    }
    long down = countPeers(report, "down");
    if (down > 0) {
      lines.add(
          "Skipped " + count(down, "member") + (down == 1 ? " that is" : " that are") + " down.");
    }
    if (hasOutcome(differences, "repairable")) {
      lines.add(
          "Run `verdigris cluster verify --repair` to repair the rows whose right state is known.");
    }
    if (hasOutcome(differences, "undecided")) {
      lines.add(
          "For each undecided row, start the members that are down, or write the right value on a"
              + " node that shows the wrong one; see docs/operations/verify.md.");
    }
    if (hasOutcome(differences, "repair_failed")) {
      lines.add("The log of the affected node gives the reason for each failed repair.");
    }
    return lines.stream().map(VerifyText::printable).toList();
  }

  private static long countPeers(VerifyReply report, String status) {
    return report.peers().stream().filter(peer -> status.equals(peer.status())).count();
  }

  private static List<String> peerLines(List<VerifyReply.Peer> peers) {
    var lines = new ArrayList<String>();
    var counts = new TreeMap<String, Integer>();
    for (VerifyReply.Peer peer : peers) {
      if (counts.merge(peer.status(), 1, Integer::sum) <= LISTED_PEERS_MAX) {
        lines.add(peer(peer));
      }
    }
    counts.forEach((status, total) -> {
      if (total > LISTED_PEERS_MAX) {
        lines.add(
            "... and %s (%s); --json lists all"
                .formatted(count(total - LISTED_PEERS_MAX, "more peer"), status));
      }
    });
    return lines;
  }

  private static String peer(VerifyReply.Peer peer) {
    return "peer %s (%s): %s"
        .formatted(
            label(peer),
            peer.actorId(),
            switch (peer.status()) {
              case "compared" -> "compared, " + count(peer.bytes(), "byte") + " exchanged";
              case "unsupported", "down" -> "skipped: " + peer.detail();
              default -> "not compared (" + peer.status() + "): " + peer.detail();
            });
  }

  private static String label(VerifyReply.Peer peer) {
    return (peer.name() == null ? "" : peer.name() + " at ") + peer.address();
  }

  private static String difference(VerifyReply.Difference difference, VerifyReply report) {
    String node = difference.node();
    String where =
        report.peers().stream()
            .filter(peer -> peer.actorId().equals(node))
            .map(peer -> "peer " + label(peer))
            .findFirst()
            .orElse("this node");
    String columns =
        difference.columns().isEmpty() ? "" : " in " + String.join(", ", difference.columns());
    return "table %s, key %s, on %s: %s%s; %s"
        .formatted(
            difference.table(),
            difference.key(),
            where,
            words(difference.kind()),
            columns,
            words(difference.outcome()));
  }

  private static String summary(VerifyReply report) {
    List<VerifyReply.Peer> peers = report.peers();
    if (peers.isEmpty()) {
      return "Nothing was compared, because this node knows no other member.";
    }
    long repaired = report.repaired();
    long unrepaired = report.unrepaired();
    long compared = countPeers(report, "compared");
    if (compared == 0 && repaired + unrepaired == 0) {
      return "No peer was fully compared, so there may be differences.";
    }
    return "Compared %s in %s with %d of %s: %s."
        .formatted(
            count(report.rows(), "row"),
            count(report.tables(), "table"),
            compared,
            count(peers.size() - countPeers(report, "down"), "peer"),
            repaired + unrepaired == 0
                ? "no differences found"
                : String.format(
                    Locale.ROOT,
                    "%s, %,d repaired",
                    count(repaired + unrepaired, "difference"),
                    repaired));
  }

  private static boolean hasOutcome(List<VerifyReply.Difference> differences, String outcome) {
    return differences.stream().anyMatch(difference -> outcome.equals(difference.outcome()));
  }

  private static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }

  private static String words(String code) {
    return code.replace('_', ' ');
  }

  /// Keys and names are users' text, which must not control the terminal.
  private static String printable(String text) {
    return text.replaceAll("\\p{Cc}", "?");
  }
}
