package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The results of a run, as a table or as JSON.
public final class DiscoveryReport implements Report {
  /// The outcome of one workload.
  ///
  /// @param baseline what the rows compare Verdigris with
  /// @param failure why there are no rows; null if the workload completed
  record Result(Workload workload, String baseline, List<Row> rows, @Nullable String failure) {}

  private final ReportHeader header;
  private final DiscoverySettings settings;
  private final List<Result> results;

  DiscoveryReport(ReportHeader header, DiscoverySettings settings, List<Result> results) {
    this.header = header;
    this.settings = settings;
    this.results = List.copyOf(results);
  }

  @Override
  public boolean isComplete() {
    return results.stream().allMatch(result -> result.failure() == null);
  }

  @Override
  public String table() {
    Machine machine = header.machine();
    var lines = new ArrayList<String>();
    lines.add(
        String.format(
            Locale.ROOT,
            "%d x %s, load %.1f, scale %s, %d s. Median (range) of %d rounds.",
            machine.processors(),
            machine.processor(),
            machine.load(),
            settings.scale(),
            header.elapsed().toSeconds(),
            settings.rounds()));
    String baseline = "";
    for (Result result : results) {
      if (!result.baseline().equals(baseline)) {
        baseline = result.baseline();
        lines.add("\n" + Row.heading(baseline));
      }
      if (result.failure() != null) {
        lines.add(result.workload().label() + " FAILED: " + result.failure());
      }
      result.rows().forEach(row -> lines.add(row.line()));
    }
    return String.join("\n", lines) + "\n";
  }

  @Override
  public String json() {
    return header.json(
        "scale",
        settings.scale(),
        "results",
        results.stream().map(DiscoveryReport::toJson).toList());
  }

  private static Map<String, Object> toJson(Result result) {
    return Json.object(
        "workload",
        result.workload().label(),
        "baseline",
        result.baseline(),
        "failure",
        result.failure(),
        "figures",
        result.rows().stream().map(Row::toJson).toList());
  }
}
