package dev.verdigris.bench.crowd;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The results of [CrowdBench].
public final class CrowdReport implements Report {
  private static final String COLUMNS = "%-11s %-10s %7s %13s %7s %7s %13s %12s %12s %12s %13s%s";
  private static final double MIB = 1 << 20;

  private final ReportHeader header;
  private final CrowdSettings settings;
  private final List<RunResult> runs;

  CrowdReport(ReportHeader header, CrowdSettings settings, List<RunResult> runs) {
    this.header = header;
    this.settings = settings;
    this.runs = List.copyOf(runs);
  }

  List<RunResult> runs() {
    return runs;
  }

  @Override
  public boolean isComplete() {
    return runs.stream()
        .allMatch(
            run -> run.failure() == null && run.phases().stream().allMatch(PhaseResult::isValid));
  }

  @Override
  public String table() {
    var lines = new ArrayList<String>();
    lines.add(
        "One agent with %s. The load is %d writes and %d status changes per second. The run took %d s."
            .formatted(
                settings.memoryLimitMib() == 0
                    ? "no memory limit"
                    : "a memory limit of " + settings.memoryLimitMib() + " MiB",
                settings.writesPerSecond(),
                settings.statusChangesPerSecond(),
                header.elapsed().toSeconds()));
    lines.add(
        "Connections and memory are mean / peak. False verdicts are suspected / declared down.");
    lines.add("The crowd's lag is the time that it lost / its longest pause.");
    lines.add("");
    lines.add(
        COLUMNS.formatted(
            "members",
            "phase",
            "seconds",
            "connections",
            "CPU s",
            "CPU %",
            "resident MiB",
            "on the agent",
            "by the agent",
            "crowd CPU %",
            "lag ms",
            ""));
    for (RunResult run : runs) {
      run.phases().forEach(result -> lines.add(line(run.name(), result)));
    }
    lines.add("");
    lines.addAll(summary());
    return String.join("\n", lines) + "\n";
  }

  static String line(String name, PhaseResult result) {
    return COLUMNS.formatted(
        name,
        result.phase().label(),
        String.format(Locale.ROOT, "%.1f", result.elapsed().toMillis() / 1e3),
        String.format(
            Locale.ROOT,
            "%.0f / %d",
            result.connections().getAverage(),
            result.connections().getMax()),
        String.format(Locale.ROOT, "%.2f", result.cpuSeconds()),
        String.format(Locale.ROOT, "%.2f", result.cpuPercent()),
        String.format(
            Locale.ROOT, "%.0f / %.0f", meanMib(result), result.residentBytes().getMax() / MIB),
        result.onAgent(),
        result.byAgent(),
        Math.round(result.crowdCpuPercent()),
        result.lag(),
        result.isValid() ? "" : "  INVALID");
  }

  private List<String> summary() {
    var lines = new ArrayList<String>();
    for (RunResult run : runs) {
      run.notes().forEach(note -> lines.add(run.name() + ": " + note + "."));
      if (run.failure() != null) {
        lines.add(run.name() + ": FAILED: " + run.failure());
      }
    }
    for (RunResult run : runs.subList(1, runs.size())) {
      if (run.isBaseline()) {
        compareIdle(runs.getFirst(), run, lines);
      } else {
        compareIdle(run, runs.getFirst(), lines);
      }
    }
    if (runs.stream().flatMap(run -> run.phases().stream()).anyMatch(each -> !each.isValid())) {
      lines.add(
          "A phase is INVALID if the crowd lost more than %d %% of its time or paused for more than %d ms. Free the CPU, or lower the size or the rates."
              .formatted(Lag.LOST_PERCENT_MAX, Lag.PAUSE_MAX.toMillis()));
    }
    return lines;
  }

  private static void compareIdle(RunResult subject, RunResult reference, List<String> lines) {
    PhaseResult idle = subject.idle();
    PhaseResult other = reference.idle();
    if (idle != null && other != null) {
      lines.add(
          String.format(
              Locale.ROOT,
              "Idle, %s against %s: %.2f times the CPU time, and %+.0f MiB%s.",
              subject.name(),
              reference.name(),
              idle.cpuPercent() / other.cpuPercent(),
              meanMib(idle) - meanMib(other),
              idle.isValid() && other.isValid() ? "" : " (INVALID)"));
    }
  }

  @Override
  public String json() {
    return header.json(
        "settings",
        Json.object(
            "writes_per_second", settings.writesPerSecond(),
            "status_changes_per_second", settings.statusChangesPerSecond(),
            "memory_limit_mib", settings.memoryLimitMib(),
            "rest_seconds", settings.durations().rest().toSeconds(),
            "partition_seconds", settings.durations().partition().toSeconds()),
        "summary",
        summary(),
        "results",
        runs.stream().map(CrowdReport::toJson).toList());
  }

  private static Map<String, Object> toJson(RunResult run) {
    return Json.object(
        "members", run.members(),
        "baseline", run.isBaseline(),
        "phases", run.phases().stream().map(CrowdReport::toJson).toList(),
        "failure", run.failure());
  }

  private static Map<String, Object> toJson(PhaseResult result) {
    return Json.object(
        "phase",
        result.phase().label(),
        "valid",
        result.isValid(),
        "seconds",
        result.elapsed().toMillis() / 1e3,
        "connections_mean",
        result.connections().getAverage(),
        "connections_peak",
        result.connections().getMax(),
        "cpu_seconds",
        result.cpuSeconds(),
        "cpu_percent",
        result.cpuPercent(),
        "resident_mib_mean",
        meanMib(result),
        "resident_mib_peak",
        result.residentBytes().getMax() / MIB,
        "agent_suspected",
        result.onAgent().suspected(),
        "agent_declared_down",
        result.onAgent().down(),
        "members_suspected",
        result.byAgent().suspected(),
        "members_declared_down",
        result.byAgent().down(),
        "crowd_cpu_percent",
        result.crowdCpuPercent(),
        "lost_millis",
        result.lag().lost().toMillis(),
        "pause_millis",
        result.lag().pause().toMillis());
  }

  private static double meanMib(PhaseResult result) {
    return result.residentBytes().getAverage() / MIB;
  }
}
