package dev.verdigris.bench.accuracy;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The results of a [FleetBench], as a table or as JSON.
///
/// @param runs with Verdigris first, if the simulator has run
record FleetReport(ReportHeader header, FleetPlan plan, List<Run> runs) implements Report {
  static final List<String> COLUMNS =
      List.of(
          "wrong missing dead at_end B/s_mean B/s_med cpu_mean cpu_med bench machine".split(" "));
  static final int PREDICTED_COLUMNS = COLUMNS.indexOf("cpu_mean");

  /// Above this utilization, agents often wait for a core, and their timeouts measure the machine.
  private static final double SATURATED_PERCENT = 85;

  private static final String LEGEND =
      """
      wrong = missing + dead: instance-seconds per asking host. at_end: those of the last second.
      B/s: sent per host, mean and median. cpu: % of a core per agent, which is not simulated.
      Consul's means include the benchmark's queries, which its clients forward to its servers.
      bench: % of a core for instances and queries. machine: busy % of all cores.
      """;

  /// @param rows the [#COLUMNS] of each phase, up to the failure
  record Run(String label, List<List<Double>> rows, @Nullable String failure) {}

  @Override
  public boolean isComplete() {
    return runs.stream().allMatch(run -> run.failure() == null);
  }

  @Override
  public String table() {
    var table = new StringBuilder(LEGEND);
    table.append(plan.hosts() + " hosts. The run took " + header.elapsed().toSeconds() + " s.\n");
    for (int i = 0; i < titles().size(); i++) {
      table.append("\n%-26s".formatted(titles().get(i)));
      COLUMNS.forEach(column -> table.append("%9s".formatted(column)));
      for (Run run : runs) {
        List<Double> row = i < run.rows().size() ? run.rows().get(i) : List.of();
        table.append("\n  %-24s%s".formatted(run.label(), row.isEmpty() ? "FAILED" : ""));
        row.forEach(value -> table.append(String.format(Locale.ROOT, "%9.1f", value)));
      }
    }
    return table + "\n\n" + String.join("\n", warnings()) + "\n";
  }

  /// Lists the saturated phases, and the results that differ from the prediction by over 25 %.
  List<String> warnings() {
    var lines = new ArrayList<String>();
    for (Run run : runs) {
      boolean isPrediction = run.label().equals("simulator, mean");
      for (int i = 0; i < run.rows().size(); i++) {
        List<Double> row = run.rows().get(i);
        if (row.size() == COLUMNS.size() && row.getLast() > SATURATED_PERCENT) {
          lines.add(
              run.label() + " saturated the cores (" + titles().get(i) + "). Use fewer hosts.");
        }
        if (isPrediction && i < runs.getFirst().rows().size()) {
          for (int column : List.of(COLUMNS.indexOf("wrong"), COLUMNS.indexOf("B/s_mean"))) {
            double ratio = runs.getFirst().rows().get(i).get(column) / row.get(column);
            if (Math.abs(ratio - 1) > 0.25) {
              String what = COLUMNS.get(column) + " (" + titles().get(i) + ")";
              lines.add(
                  String.format(Locale.ROOT, "%s is %.2f times the prediction.", what, ratio));
            }
          }
        }
      }
    }
    return lines;
  }

  private List<String> titles() {
    return plan.phases(0).stream().map(FleetPlan.Phase::title).toList();
  }

  @Override
  public String json() {
    var all = Json.object();
    runs.forEach(run -> all.put(run.label, Json.object("rows", run.rows, "failure", run.failure)));
    return header.json("hosts", plan.hosts(), "phases", titles(), "columns", COLUMNS, "runs", all);
  }
}
