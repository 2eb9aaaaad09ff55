package dev.verdigris.bench.harness;

import dev.verdigris.json.JsonTrees;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/// The metadata common to all reports.
///
/// @param bench the subcommand name
/// @param elapsed the duration of the whole run
public record ReportHeader(String bench, Machine machine, Instant start, Duration elapsed) {
  /// Describes a run that starts now. Call [#finish] when it ends.
  public static ReportHeader begin(String bench) {
    return new ReportHeader(bench, Machine.current(), Instant.now(), Duration.ZERO);
  }

  public ReportHeader finish() {
    return new ReportHeader(bench, machine, start, Duration.between(start, Instant.now()));
  }

  /// Returns a JSON object with this metadata and further properties, as for [Json#object].
  public String json(Object... namesAndValues) {
    Map<String, Object> json =
        Json.object(
            "bench",
            bench,
            "date",
            start.toString(),
            "seconds",
            elapsed.toSeconds(),
            "machine",
            machine.toJson());
    json.putAll(Json.object(namesAndValues));
    return JsonTrees.toText(json) + "\n";
  }
}
