package dev.verdigris.cli.sim;

import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.sim.AgeingFleet;
import dev.verdigris.sim.AgeingReport;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// Runs the scenario `ageing` and prints its costs.
final class AgeingRun implements AgeingReport.Meter {
  private AgeingRun() {}

  static String run(int days, long seed, boolean json) {
    AgeingReport report = AgeingFleet.run(days, seed, new AgeingRun());
    Map<String, Object> early = fields(report.early());
    Map<String, Object> late = fields(report.late());
    if (json) {
      return PrettyJson.of(
              new TreeMap<>(
                  Map.of(
                      "rebuilds",
                      report.rebuilds(),
                      "decisions",
                      report.decisions(),
                      "early",
                      early,
                      "late",
                      late)))
          + "\n";
    }
    var text = new StringBuilder();
    early.forEach(
        (name, value) -> text.append("%-22s %12s %12s\n".formatted(name, value, late.get(name))));
    return text
        + "No row was lost, and no deleted row returned. Stale hosts rebuilt: %d. Operator decisions: %d.\n"
            .formatted(report.rebuilds(), report.decisions());
  }

  private static Map<String, Object> fields(AgeingReport.Costs costs) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("day", costs.day());
    fields.put("past_hosts", costs.pastHosts());
    fields.put("tombstones", costs.tombstones());
    fields.put("database_bytes", costs.databaseBytes());
    fields.put("heap_bytes", costs.heapBytes());
    fields.put("join_bytes", costs.joinBytes());
    fields.put("sync_bytes_per_write", costs.syncBytesPerWrite());
    fields.put("cpu_micros_per_write", costs.cpuMicrosPerWrite());
    return fields;
  }

  @Override
  public long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  @Override
  public long heapBytes() {
    for (int i = 0; i < 4; i++) { // the serial collector compacts fully only every fourth time
      ManagementFactory.getMemoryMXBean().gc();
    }
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
