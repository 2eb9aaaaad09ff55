package dev.verdigris.metrics;

import dev.verdigris.component.Metric;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The registry of all metrics of one node.
public final class Metrics implements AutoCloseable {
  /// The content type of [#text].
  static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private static final Pattern TYPE_OF_GAUGE =
      Pattern.compile("^# TYPE (\\S+) gauge$", Pattern.MULTILINE);

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
  private final Timings timings = new Timings(registry);

  /// Counters whose names do not end in `_total`, like most of Corrosion's. Micrometer would append
  /// that suffix, so they are registered as gauges and their type is corrected in the output.
  private final Set<String> unsuffixedCounters = new HashSet<>();

  private @Nullable MetricsSnapshot snapshot; // guarded by this

  /// @param version the Verdigris version
  public Metrics(String version) {
    registry.config().namingConvention(new NamingConvention());
    Gauge.builder("corro_build_info", () -> 1)
        .tag("version", version)
        .description("Always 1; the `version` label is the running version.")
        .register(registry);
    PolledMetrics.all(timings).forEach(this::register);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    gcMetrics.bindTo(registry);
  }

  /// Exports Verdigris metric names unchanged. Micrometer's built-in metrics follow its naming
  /// convention.
  private static final class NamingConvention extends PrometheusNamingConvention {
    @Override
    public String name(String name, Meter.Type type, @Nullable String unit) {
      return name.startsWith("corro_") || name.startsWith("verdigris_")
          ? name
          : super.name(name, type, unit);
    }
  }

  /// Registers a component's metric.
  public synchronized void add(Metric metric) {
    Tags labels = Tags.empty();
    for (Map.Entry<String, String> label : metric.labels().entrySet()) {
      labels = labels.and(label.getKey(), label.getValue());
    }
    register(
        new PolledMetric(
            metric.kind(),
            metric.name(),
            labels,
            metric.help(),
            _ -> metric.value().getAsDouble()));
  }

  private void register(PolledMetric metric) {
    boolean isCounter = metric.kind() == Metric.Kind.COUNTER;
    ToDoubleFunction<Metrics> value = metrics -> metric.value().applyAsDouble(metrics.snapshot());
    if (isCounter && metric.name().endsWith("_total")) {
      FunctionCounter.builder(metric.name(), this, value)
          .tags(metric.labels())
          .description(metric.help())
          .register(registry);
      return;
    }
    if (isCounter) {
      unsuffixedCounters.add(metric.name());
    }
    Gauge.builder(metric.name(), this, value)
        .tags(metric.labels())
        .description(metric.help())
        .register(registry);
  }

  private synchronized MetricsSnapshot snapshot() {
    return Objects.requireNonNull(snapshot);
  }

  /// Returns the recorder for durations.
  public Timings timings() {
    return timings;
  }

  /// Returns all metrics in the Prometheus text format.
  public synchronized String text(MetricsSnapshot now) {
    snapshot = now;
    return TYPE_OF_GAUGE.matcher(registry.scrape()).replaceAll(this::correctTypeLine);
  }

  private String correctTypeLine(MatchResult line) {
    return unsuffixedCounters.contains(line.group(1))
        ? "# TYPE " + line.group(1) + " counter"
        : line.group();
  }

  @Override
  public void close() {
    gcMetrics.close();
    registry.close();
  }
}
