package dev.verdigris.metrics;

import dev.verdigris.component.Metric;
import io.micrometer.core.instrument.Tags;
import java.util.function.ToDoubleFunction;

/// A metric whose value is read at each scrape.
///
/// @param name the exported name
/// @param labels the fixed labels; no label value comes from user input
/// @param help the description, from which `docs/reference/metrics.md` is generated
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

  /// @param labels alternating names and values
  PolledMetric with(String... labels) {
    return new PolledMetric(kind, name, Tags.of(labels), help, value);
  }
}
