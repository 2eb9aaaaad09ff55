package dev.verdigris.component;

import java.util.Map;
import java.util.function.DoubleSupplier;

/// A metric of a component, which is read at each scrape.
///
/// @param name the exported name, which starts with `verdigris_` or `corro_`
/// @param help the description, from which `docs/reference/metrics.md` is generated
/// @param labels fixed labels; their values must never come from users
/// @param value must be fast and thread-safe
public record Metric(
    Kind kind, String name, String help, Map<String, String> labels, DoubleSupplier value) {
  /// The Prometheus type of a metric.
  public enum Kind {
    COUNTER,
    GAUGE
  }

  public Metric {
    labels = Map.copyOf(labels);
  }

  public static Metric counter(String name, String help, DoubleSupplier value) {
    return new Metric(Kind.COUNTER, name, help, Map.of(), value);
  }

  public static Metric gauge(String name, String help, DoubleSupplier value) {
    return new Metric(Kind.GAUGE, name, help, Map.of(), value);
  }
}
