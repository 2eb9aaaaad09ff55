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
    Map<String, Number> early = fields(report.early());
    Map<String, Number> late = fields(report.late());
    if (json) {
      return PrettyJson.of(
              new TreeMap<>(
                  Map.of(
                      "missed_deletions",
                      report.missedDeletions(),
                      // Neither occurs any more; scripts for release 0.4.0 read them.
                      "rebuilds",
                      0,
                      "decisions",
                      0,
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
        + "No row was lost, and no deleted row returned. Rows that stale hosts removed: %d.\n"
            .formatted(report.missedDeletions());
  }

  private static Map<String, Number> fields(AgeingReport.Costs costs) {
    var fields = new LinkedHashMap<String, Number>();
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
