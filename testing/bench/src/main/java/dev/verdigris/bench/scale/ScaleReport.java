package dev.verdigris.bench.scale;

import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.sim.stats.Distribution;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import tools.jackson.core.JsonGenerator;

/// The measurements of the real nodes beside those of the simulated runs, as a table or as JSON.
public final class ScaleReport {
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
  public String table() {
    Machine machine = header.machine();
    var text = new StringBuilder();
    text.append(
        "%d x %s, %s%n".formatted(machine.processors(), machine.processor(), machine.java()));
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

  /// Returns a JSON object with the machine, the settings and the value of every run.
  public String json() {
    return header.json(
        json -> {
          json.writeObjectPropertyStart("settings");
          json.writeNumberProperty("nodes", settings.nodes());
          json.writeNumberProperty("rate", settings.rate());
          json.writeNumberProperty("dilation", settings.dilation());
          json.writeNumberProperty("cores_per_node", settings.coresPerNode());
          json.writeNumberProperty("seconds", settings.window().toSeconds());
          json.writeEndObject();
          json.writeArrayPropertyStart("results");
          real.metrics().forEach(metric -> write(json, metric));
          json.writeEndArray();
        });
  }

  private void write(JsonGenerator json, Results.Metric metric) {
    json.writeStartObject();
    json.writeStringProperty("phase", metric.phase().toString());
    json.writeStringProperty("name", metric.name());
    json.writeNumberProperty("real", Objects.requireNonNull(real.get(metric)).doubleValue());
    json.writeName("simulated");
    double[] runs = simulated(metric).sorted();
    json.writeArray(runs, 0, runs.length);
    json.writeEndObject();
  }

  private Distribution simulated(Results.Metric metric) {
    return Distribution.of(
        simulated.stream()
            .map(run -> run.get(metric))
            .filter(Objects::nonNull)
            .mapToDouble(value -> value)
            .toArray());
  }

  /// Formats a value with about three significant digits, or as a whole number if it is one.
  static String format(double value) {
    int decimals = value >= 100 || value == Math.rint(value) ? 0 : value >= 10 ? 1 : 2;
    return String.format(Locale.ROOT, "%,." + decimals + "f", value);
  }
}
