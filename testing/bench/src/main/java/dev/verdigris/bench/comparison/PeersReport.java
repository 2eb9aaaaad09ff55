package dev.verdigris.bench.comparison;

import dev.verdigris.bench.engine.Machine;
import dev.verdigris.bench.engine.ReportHeader;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;

/// What came out of a run, for people and for machines.
public final class PeersReport {
  /// A product that took part.
  ///
  /// @param promise what it means that a write was answered
  record Peer(String name, String version, String promise) {}

  private final PeersSettings settings;
  private final ReportHeader envelope;
  private final List<Peer> peers;
  private final List<String> absent;
  private final List<Line> lines;

  /// @param peers ours first
  /// @param absent sentences about those that could not take part
  PeersReport(
      PeersSettings settings,
      ReportHeader envelope,
      List<Peer> peers,
      List<String> absent,
      List<Line> lines) {
    this.settings = settings;
    this.envelope = envelope;
    this.peers = List.copyOf(peers);
    this.absent = List.copyOf(absent);
    this.lines = List.copyOf(lines);
  }

  /// A line per measure: what each product does, in brackets how many times as good ours is, and
  /// our place among all.
  public String table() {
    Machine machine = envelope.machine();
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
                .append(peer.promise())
                .append(".\n"));
    absent.forEach(sentence -> text.append(sentence).append('\n'));
    text.append("(x): how many times as good ours is; above 1 it is better.\n\n")
        .append("%-60s %-4s".formatted("", ""));
    peers.forEach(
        peer ->
            text.append(
                peer == peers.getFirst()
                    ? "%12s".formatted(peer.name())
                    : " %17s".formatted(peer.name())));
    text.append("  our place\n");
    lines.forEach(line -> text.append(row(line)).append('\n'));
    return text.toString();
  }

  private String row(Line line) {
    String ours = peers.getFirst().name();
    Measure measure = line.measure();
    var row =
        new StringBuilder(
            "%-60s %-4s%12s"
                .formatted(measure.name(), measure.unit(), measure.format(line.value(ours))));
    for (Peer peer : peers.subList(1, peers.size())) {
      double ratio = line.ratio(ours, peer.name());
      row.append(
          " %9s %7s"
              .formatted(
                  measure.format(line.value(peer.name())),
                  Double.isNaN(ratio) ? "" : String.format(Locale.ROOT, "(%.2f)", ratio)));
    }
    return row.append("  %d of %d".formatted(line.place(ours), line.places())).toString();
  }

  /// One object: when, where, who, and a list of results with the values of all rounds.
  public String json() {
    return envelope.json(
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
            json.writeStringProperty("promise", peer.promise());
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeName("results");
          json.writeStartArray();
          lines.forEach(line -> write(json, line));
          json.writeEndArray();
        });
  }

  private void write(JsonGenerator json, Line line) {
    json.writeStartObject();
    json.writeStringProperty("name", line.measure().name());
    json.writeStringProperty("unit", line.measure().unit());
    json.writeNumberProperty("place", line.place(peers.getFirst().name()));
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
