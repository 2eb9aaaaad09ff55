package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The samples of two subjects that were measured alternately, because the machine's speed varies
/// over time. Element `i` of both lists belongs to round `i`.
record Turns<T>(List<T> subject, List<T> baseline) {
  /// Runs a workload for about the given time.
  interface Trial<T> {
    T run(Duration duration) throws IOException, InterruptedException;
  }

  /// Warms up both, and then measures them.
  static <T> Turns<T> afterWarmUp(DiscoverySettings settings, Trial<T> subject, Trial<T> baseline)
      throws IOException, InterruptedException {
    subject.run(settings.warmUp());
    baseline.run(settings.warmUp());
    return measure(settings, subject, baseline);
  }

  /// Measures both in each round, in alternating order.
  static <T> Turns<T> measure(DiscoverySettings settings, Trial<T> subject, Trial<T> baseline)
      throws IOException, InterruptedException {
    var turns = new Turns<T>(new ArrayList<>(), new ArrayList<>());
    for (int round = 0; round < settings.rounds(); round++) {
      if (round % 2 == 0) {
        turns.subject.add(subject.run(settings.window()));
        turns.baseline.add(baseline.run(settings.window()));
      } else {
        turns.baseline.add(baseline.run(settings.window()));
        turns.subject.add(subject.run(settings.window()));
      }
    }
    return turns;
  }

  Row row(String name, ToDoubleFunction<T> value, Row.@Nullable Target target) {
    return new Row(
        name,
        subject.stream().map(value::applyAsDouble).toList(),
        baseline.stream().map(value::applyAsDouble).toList(),
        target);
  }
}
