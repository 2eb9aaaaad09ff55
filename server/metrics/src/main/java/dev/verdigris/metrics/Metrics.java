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

/// All metrics of one node.
public final class Metrics implements AutoCloseable {
  /// What [#text] is.
  static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private static final Pattern TYPE_OF_GAUGE =
      Pattern.compile("^# TYPE (\\S+) gauge$", Pattern.MULTILINE);

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics collections = new JvmGcMetrics();
  private final Timings timings = new Timings(registry);

  /// Counters whose names do not end with `_total`, as most of Corrosion's. The library would add
  /// it, so that it takes them for gauges.
  private final Set<String> plainCounters = new HashSet<>();

  private @Nullable MetricsSnapshot figures; // guarded by this

  /// @param version of this program
  public Metrics(String version) {
    registry.config().namingConvention(new Names());
    Gauge.builder("corro_build_info", () -> 1)
        .tag("version", version)
        .description("1; the `version` that runs.")
        .register(registry);
    PolledMetrics.all(timings).forEach(this::register);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    collections.bindTo(registry);
  }

  /// Ours are written as they are exported; the library's own follow its rules.
  private static final class Names extends PrometheusNamingConvention {
    @Override
    public String name(String name, Meter.Type type, @Nullable String unit) {
      return name.startsWith("corro_") || name.startsWith("verdigris_")
          ? name
          : super.name(name, type, unit);
    }
  }

  /// Adds the metric of a component.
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

  private void register(PolledMetric reading) {
    boolean isCounter = reading.kind() == Metric.Kind.COUNTER;
    ToDoubleFunction<Metrics> value = metrics -> reading.value().applyAsDouble(metrics.figures());
    if (isCounter && reading.name().endsWith("_total")) {
      FunctionCounter.builder(reading.name(), this, value)
          .tags(reading.labels())
          .description(reading.help())
          .register(registry);
      return;
    }
    if (isCounter) {
      plainCounters.add(reading.name());
    }
    Gauge.builder(reading.name(), this, value)
        .tags(reading.labels())
        .description(reading.help())
        .register(registry);
  }

  private synchronized MetricsSnapshot figures() {
    return Objects.requireNonNull(figures);
  }

  /// To be told how long things take.
  public Timings timings() {
    return timings;
  }

  /// All metrics in the text format of Prometheus.
  synchronized String text(MetricsSnapshot now) {
    figures = now;
    return TYPE_OF_GAUGE.matcher(registry.scrape()).replaceAll(this::type);
  }

  private String type(MatchResult line) {
    return plainCounters.contains(line.group(1))
        ? "# TYPE " + line.group(1) + " counter"
        : line.group();
  }

  @Override
  public void close() {
    collections.close();
    registry.close();
  }
}
