package dev.verdigris.bench.scale;

import dev.verdigris.bench.harness.Rounds;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The measurements of one [Experiment], in the order in which they were taken. Not thread-safe.
final class Results {
  private final Map<Metric, Double> values = new LinkedHashMap<>();
  private final Consumer<String> progress;

  /// @param name includes the unit
  record Metric(Phase phase, String name) {}

  /// @param progress receives each measurement, so that a failed run leaves the earlier ones
  Results(Consumer<String> progress) {
    this.progress = progress;
  }

  void add(Phase phase, String name, double value) {
    values.put(new Metric(phase, name), value);
    progress.accept(phase + ": " + name + " " + Rounds.format(value));
  }

  /// Reports progress that is not a measurement.
  void note(String message) {
    progress.accept(message);
  }

  List<Metric> metrics() {
    return List.copyOf(values.keySet());
  }

  @Nullable Double get(Metric metric) {
    return values.get(metric);
  }
}
