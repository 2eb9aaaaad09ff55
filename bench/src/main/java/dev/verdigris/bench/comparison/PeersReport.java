package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Row;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The results of a comparison, as a table or as JSON.
public final class PeersReport implements Report {
  /// A product that was measured.
  ///
  /// @param writeGuarantee what an acknowledged write guarantees
  record Peer(String name, String version, String writeGuarantee) {
    Map<String, Object> toJson() {
      return Json.object("name", name, "version", version, "promise", writeGuarantee);
    }
  }

  private final PeersSettings settings;
  private final ReportHeader reportHeader;
  private final List<Peer> peers;
  private final List<String> notices;
  private final List<ResultRow> lines;

  /// Creates the report.
  ///
  /// @param peers the products, with Verdigris first
  /// @param notices messages about products that were skipped or failed
  PeersReport(
      PeersSettings settings,
      ReportHeader reportHeader,
      List<Peer> peers,
      List<String> notices,
      List<ResultRow> lines) {
    this.settings = settings;
    this.reportHeader = reportHeader;
    this.peers = List.copyOf(peers);
    this.notices = List.copyOf(notices);
    this.lines = List.copyOf(lines);
  }

  /// Returns a table with one row per metric: each product's value, Verdigris's advantage over it
  /// in parentheses, and Verdigris's rank.
  @Override
  public String table() {
    Machine machine = reportHeader.machine();
    var text =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "%d x %s, load %.1f at the start, %s, scale %s, medians of %d rounds%n",
                machine.processors(),
                machine.processor(),
                machine.load(),
                machine.java(),
                settings.scale(),
                settings.rounds()));
    peers.forEach(peer ->
        text.append(peer.name())
            .append(' ')
            .append(peer.version())
            .append(": ")
            .append(peer.writeGuarantee())
            .append(".\n"));
    notices.forEach(sentence -> text.append(sentence).append('\n'));
    text.append(
            "(x): performance of Verdigris relative to the product; above 1, Verdigris is"
                + " better.\n\n")
        .append("%-60s %-4s".formatted("", ""));
    peers.forEach(peer ->
        text.append(
            peer == peers.getFirst()
                ? "%12s".formatted(peer.name())
                : " %17s".formatted(peer.name())));
    text.append("  rank\n");
    lines.forEach(line -> text.append(row(line)).append('\n'));
    return text.toString();
  }

  /// Compares Verdigris with one product, than which it should be no worse.
  public List<Row> rowsAgainst(String product) {
    return lines.stream()
        .map(line ->
            new Row(
                line.metric().name() + ", " + line.metric().unit(),
                line.rounds(peers.getFirst().name()),
                line.rounds(product),
                switch (line.metric().preference()) {
                  case HIGHER -> Row.Target.NO_LOWER;
                  case LOWER -> Row.Target.NO_HIGHER;
                }))
        .toList();
  }

  private String row(ResultRow line) {
    String verdigris = peers.getFirst().name();
    Metric metric = line.metric();
    var row =
        new StringBuilder(
            "%-60s %-4s%12s"
                .formatted(metric.name(), metric.unit(), metric.format(line.value(verdigris))));
    for (Peer peer : peers.subList(1, peers.size())) {
      double ratio = line.ratio(verdigris, peer.name());
      row.append(
          " %9s %7s"
              .formatted(
                  metric.format(line.value(peer.name())),
                  Double.isNaN(ratio) ? "" : String.format(Locale.ROOT, "(%.2f)", ratio)));
    }
    return row.append("  %d of %d".formatted(line.rank(verdigris), line.rankedCount())).toString();
  }

  @Override
  public String json() {
    return reportHeader.json(
        "settings",
        Json.object("scale", settings.scale(), "rounds", settings.rounds()),
        "products",
        peers.stream().map(Peer::toJson).toList(),
        "results",
        lines.stream().map(this::toJson).toList());
  }

  private Map<String, Object> toJson(ResultRow line) {
    Map<String, Object> rounds = Json.object();
    for (Peer peer : peers) {
      rounds.put(
          peer.name(),
          line.rounds(peer.name()).stream().map(value -> value.isNaN() ? null : value).toList());
    }
    return Json.object(
        "name",
        line.metric().name(),
        "unit",
        line.metric().unit(),
        "place",
        line.rank(peers.getFirst().name()),
        "rounds",
        rounds);
  }
}
