package dev.verdigris.bench.scale;

import static dev.verdigris.bench.harness.Rounds.format;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.sim.stats.Distribution;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The measurements of the real nodes beside those of the simulated runs, as a table or as JSON.
public final class ScaleReport implements Report {
  private static final String LINE = "  %-46s %10s %10s  %s";

  private final ReportHeader header;
  private final ScaleSettings settings;
  private final Results real;
  private final List<Results> simulated;

  ScaleReport(ReportHeader header, ScaleSettings settings, Results real, List<Results> simulated) {
    this.header = header;
    this.settings = settings;
    this.real = real;
    this.simulated = List.copyOf(simulated);
  }

  /// Returns one block per phase. The simulator's column is the median of its runs.
  @Override
  public String table() {
    var text = new StringBuilder(header.machine().summary() + "\n");
    text.append(
        "%d nodes, %s writes per second, time dilation %s; all replicas ended equal%n"
            .formatted(settings.nodes(), format(settings.rate()), format(settings.dilation())));
    text.append(
        "%d crashes; partitions separate %d nodes for %d s and %d s%n%n"
            .formatted(
                settings.crashes(),
                settings.groupSize(),
                Experiment.SHORT_PARTITION.toSeconds(),
                Experiment.LONG_PARTITION.toSeconds()));
    text.append(LINE.formatted("", "real", "simulated", "range of " + simulated.size() + " seeds"));
    Phase phase = null;
    for (Results.Metric metric : real.metrics()) {
      if (metric.phase() != phase) {
        phase = metric.phase();
        text.append('\n').append(phase);
      }
      Distribution runs = simulated(metric);
      boolean isModeled = runs.count() > 0;
      String line =
          LINE.formatted(
              metric.name(),
              format(Objects.requireNonNull(real.get(metric))),
              isModeled ? format(runs.median()) : "",
              isModeled ? format(runs.at(0)) + " to " + format(runs.max()) : "");
      text.append('\n').append(line.stripTrailing());
    }
    return text.append('\n').toString();
  }

  @Override
  public String json() {
    return header.json(
        "settings",
        Json.object(
            "nodes",
            settings.nodes(),
            "rate",
            settings.rate(),
            "dilation",
            settings.dilation(),
            "cores_per_node",
            settings.coresPerNode(),
            "seconds",
            settings.window().toSeconds()),
        "results",
        real.metrics().stream().map(this::toJson).toList());
  }

  private Map<String, Object> toJson(Results.Metric metric) {
    return Json.object(
        "phase",
        metric.phase().toString(),
        "name",
        metric.name(),
        "real",
        real.get(metric),
        "simulated",
        Arrays.stream(simulated(metric).sorted()).boxed().toList());
  }

  private Distribution simulated(Results.Metric metric) {
    return Distribution.of(
        simulated.stream()
            .map(run -> run.get(metric))
            .filter(Objects::nonNull)
            .mapToDouble(value -> value)
            .toArray());
  }
}
