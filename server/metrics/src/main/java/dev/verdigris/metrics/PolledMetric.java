package dev.verdigris.metrics;

import dev.verdigris.component.Metric;
import io.micrometer.core.instrument.Tags;
import java.util.function.ToDoubleFunction;

/// A metric whose value is read at each scrape.
///
/// @param name as it is exported
/// @param labels all there will ever be: none has a value that users choose
/// @param help what it counts, in words that `docs/metrics.md` repeats
record PolledMetric(
    Metric.Kind kind,
    String name,
    Tags labels,
    String help,
    ToDoubleFunction<MetricsSnapshot> value) {

  static PolledMetric counter(String name, String help, ToDoubleFunction<MetricsSnapshot> value) {
    return new PolledMetric(Metric.Kind.COUNTER, name, Tags.empty(), help, value);
  }

  static PolledMetric gauge(String name, String help, ToDoubleFunction<MetricsSnapshot> value) {
    return new PolledMetric(Metric.Kind.GAUGE, name, Tags.empty(), help, value);
  }

  /// @param labels names and values in turn
  PolledMetric with(String... labels) {
    return new PolledMetric(kind, name, Tags.of(labels), help, value);
  }
}
