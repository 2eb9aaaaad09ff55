package dev.verdigris.cli.admin;

import static dev.verdigris.admin.JsonFields.number;

import dev.verdigris.admin.JsonFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Describes the JSON replies of `cluster verify` for a terminal.
final class VerifyText {
  /// Further peers with the same status are only counted.
  private static final int LISTED_PEERS_MAX = 20;

  private VerifyText() {}

  static String progress(Map<?, ?> update) {
    String peers =
        update.get("peers_done") instanceof Long done && done > 0
            ? done + " of " + update.get("peers") + " peers done; "
            : "";
    return printable(
        peers
            + "table %s (%d of %d), %s so far"
                .formatted(
                    update.get("table"),
                    number(update, "tables_done") + 1,
                    number(update, "tables"),
                    count(number(update, "rows"), "row")));
  }

  static List<String> lines(Map<?, ?> report) {
    var lines = new ArrayList<String>();
    List<Map<?, ?>> peers = JsonFields.objects(report.get("peers"));
    List<Map<?, ?>> differences = JsonFields.objects(report.get("differences"));
    lines.addAll(peerLines(peers));
    if (report.get("unreadable_tables") instanceof Map<?, ?> unreadable) {
      unreadable.forEach(
          (table, error) ->
              lines.add("table " + table + ": cannot be read on this node: " + error));
    }
    differences.forEach(difference -> lines.add(difference(difference, report)));
    long unlisted = number(report, "repaired") + number(report, "unrepaired") - differences.size();
    if (unlisted > 0) {
      lines.add("... and " + count(unlisted, "more difference"));
    }
    lines.add(summary(report));
    if (report.get("schema_mismatch") instanceof String mismatch) {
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

  private static long countPeers(Map<?, ?> report, String status) {
    return JsonFields.objects(report.get("peers")).stream()
        .filter(peer -> status.equals(peer.get("status")))
        .count();
  }

  private static List<String> peerLines(List<Map<?, ?>> peers) {
    var lines = new ArrayList<String>();
    var counts = new TreeMap<String, Integer>();
    for (Map<?, ?> peer : peers) {
      if (counts.merge(String.valueOf(peer.get("status")), 1, Integer::sum) <= LISTED_PEERS_MAX) {
        lines.add(peer(peer));
      }
    }
    counts.forEach(
        (status, total) -> {
          if (total > LISTED_PEERS_MAX) {
            lines.add(
                "... and %s (%s); --json lists all"
                    .formatted(count(total - LISTED_PEERS_MAX, "more peer"), status));
          }
        });
    return lines;
  }

  private static String peer(Map<?, ?> peer) {
    return "peer %s (%s): %s"
        .formatted(
            label(peer),
            peer.get("actor_id"),
            switch (String.valueOf(peer.get("status"))) {
              case "compared" -> "compared, " + count(number(peer, "bytes"), "byte") + " exchanged";
              case "unsupported", "down" -> "skipped: " + peer.get("detail");
              default -> "not compared (" + peer.get("status") + "): " + peer.get("detail");
            });
  }

  private static String label(Map<?, ?> peer) {
    return (peer.get("name") instanceof String name ? name + " at " : "") + peer.get("address");
  }

  private static String difference(Map<?, ?> difference, Map<?, ?> report) {
    Object node = difference.get("node");
    String where =
        JsonFields.objects(report.get("peers")).stream()
            .filter(peer -> Objects.equals(peer.get("actor_id"), node))
            .map(peer -> "peer " + label(peer))
            .findFirst()
            .orElse("this node");
    String columns =
        difference.get("columns") instanceof List<?> names && !names.isEmpty()
            ? names.stream().map(String::valueOf).collect(Collectors.joining(", ", " in ", ""))
            : "";
    return "table %s, key %s, on %s: %s%s; %s"
        .formatted(
            difference.get("table"),
            difference.get("key"),
            where,
            words(difference.get("kind")),
            columns,
            words(difference.get("outcome")));
  }

  private static String summary(Map<?, ?> report) {
    List<Map<?, ?>> peers = JsonFields.objects(report.get("peers"));
    if (peers.isEmpty()) {
      return "Nothing was compared, because this node knows no other member.";
    }
    long repaired = number(report, "repaired");
    long unrepaired = number(report, "unrepaired");
    long compared = countPeers(report, "compared");
    if (compared == 0 && repaired + unrepaired == 0) {
      return "No peer was fully compared, so there may be differences.";
    }
    return "Compared %s in %s with %d of %s: %s."
        .formatted(
            count(number(report, "rows"), "row"),
            count(number(report, "tables"), "table"),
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

  private static boolean hasOutcome(List<Map<?, ?>> differences, String outcome) {
    return differences.stream().anyMatch(difference -> outcome.equals(difference.get("outcome")));
  }

  private static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }

  private static String words(@Nullable Object code) {
    return String.valueOf(code).replace('_', ' ');
  }

  /// Keys and names are users' text, which must not control the terminal.
  private static String printable(String text) {
    return text.replaceAll("\\p{Cc}", "?");
  }
}
