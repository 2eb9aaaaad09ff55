package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.ReportHeader;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;

/// The results of a comparison, as a table or as JSON.
public final class PeersReport {
  /// A product that was measured.
  ///
  /// @param writeGuarantee what an acknowledged write guarantees
  record Peer(String name, String version, String writeGuarantee) {}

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
    peers.forEach(
        peer ->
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
    peers.forEach(
        peer ->
            text.append(
                peer == peers.getFirst()
                    ? "%12s".formatted(peer.name())
                    : " %17s".formatted(peer.name())));
    text.append("  rank\n");
    lines.forEach(line -> text.append(row(line)).append('\n'));
    return text.toString();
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

  /// Returns a JSON object with the date, machine, products and the values of all rounds.
  public String json() {
    return reportHeader.json(
        json -> {
          json.writeName("settings");
          json.writeStartObject();
          json.writeNumberProperty("scale", settings.scale());
          json.writeNumberProperty("rounds", settings.rounds());
          json.writeEndObject();
          json.writeName("products");
          json.writeStartArray();
          for (Peer peer : peers) {
            json.writeStartObject();
            json.writeStringProperty("name", peer.name());
            json.writeStringProperty("version", peer.version());
            json.writeStringProperty("promise", peer.writeGuarantee());
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeName("results");
          json.writeStartArray();
          lines.forEach(line -> write(json, line));
          json.writeEndArray();
        });
  }

  private void write(JsonGenerator json, ResultRow line) {
    json.writeStartObject();
    json.writeStringProperty("name", line.metric().name());
    json.writeStringProperty("unit", line.metric().unit());
    json.writeNumberProperty("place", line.rank(peers.getFirst().name()));
    json.writeName("rounds");
    json.writeStartObject();
    for (Peer peer : peers) {
      json.writeName(peer.name());
      json.writeStartArray();
      for (double value : line.rounds(peer.name())) {
        if (Double.isNaN(value)) {
          json.writeNull();
        } else {
          json.writeNumber(value);
        }
      }
      json.writeEndArray();
    }
    json.writeEndObject();
    json.writeEndObject();
  }
}
