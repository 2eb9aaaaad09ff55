package dev.verdigris.metrics.component;

import dev.verdigris.admin.AdminRoute;
import dev.verdigris.component.ClientObserver;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.config.Telemetry;
import dev.verdigris.listener.ListenerTls;
import dev.verdigris.metrics.Metrics;
import dev.verdigris.metrics.MetricsServer;
import dev.verdigris.metrics.MetricsSnapshot;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.MergeListener;
import dev.verdigris.traces.Traces;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Exports Prometheus metrics and OpenTelemetry traces. The library for each is loaded only if it
/// is configured; otherwise the events are discarded.
final class TelemetryComponent implements Component<Telemetry>, ClientObserver, MergeListener {
  private static final System.Logger LOG = Component.logger(TelemetryComponent.class);

  private final ComponentContext context;
  private final ListenerTls tls;
  private Telemetry config; // guarded by this, as are the next three fields
  private @Nullable MetricsServer server;
  private boolean hasComponentMetrics;
  private int openSessions;

  /// Once created, it is kept until the actor ends, so that counters do not reset on a reload.
  private volatile @Nullable Metrics metrics;

  private volatile @Nullable Traces traces;

  /// @throws IllegalArgumentException if traces are to be configured from `OTEL_` variables, and
  ///     those are invalid
  private TelemetryComponent(ComponentContext context, Telemetry config) {
    this.context = context;
    this.config = config;
    this.tls =
        new ListenerTls(
            context.node().scheduler(),
            context.node().certificateExpiry(),
            TelemetrySection.TLS.table());
    metrics = config.prometheusAddr() == null ? null : new Metrics(context.version());
    traces = createTraces(context, config);
  }

  static TelemetryComponent create(ComponentContext context, Telemetry config) {
    var component = new TelemetryComponent(context, config);
    context.observeClients(component);
    context.node().addMergeListener(component);
    return component;
  }

  private static @Nullable Traces createTraces(ComponentContext context, Telemetry config) {
    Telemetry.Traces settings = config.traces();
    return settings == null
        ? null
        : new Traces(settings.collector(), context.node().actor(), context.version());
  }

  @Override
  public synchronized void start() throws IOException, TlsException {
    Telemetry latest = context.latestConfig(Telemetry.class);
    tls.start(
        config.prometheusTls(),
        (latest.prometheusAddr() == null ? config : latest).prometheusTls());
    listen(config.prometheusAddr());
  }

  @Override
  public synchronized void reload(Telemetry next) throws ReloadFailedException {
    if (!Objects.equals(next.traces(), config.traces())) {
      try {
        Traces previous = traces;
        traces = createTraces(context, next);
        if (previous != null) {
          previous.close();
        }
      } catch (IllegalArgumentException invalid) {
        throw new ReloadFailedException(
            "cannot apply the trace settings, the previous ones remain in effect: "
                + invalid.getMessage(),
            invalid);
      }
    }
    // TLS is enabled before a new endpoint opens, and disabled after the previous one has closed.
    if (next.prometheusTls() != null) {
      tls.reconfigure(next.prometheusTls());
    }
    if (!Objects.equals(next.prometheusAddr(), config.prometheusAddr())) {
      try {
        listen(next.prometheusAddr());
      } catch (IOException unavailable) {
        throw new ReloadFailedException(
            "cannot change the Prometheus address, the previous one remains in effect: "
                + FailureReason.of(unavailable),
            unavailable);
      }
    }
    if (next.prometheusTls() == null) {
      tls.reconfigure(null);
    }
    config = next;
  }

  /// Opens the new endpoint first, so that the previous one stays open if that fails.
  private void listen(@Nullable InetSocketAddress address) throws IOException {
    MetricsServer opened =
        address == null ? null : MetricsCollector.serve(address, tls, completeMetrics(), context);
    stop();
    server = opened;
    if (opened != null) {
      LOG.log(
          Level.INFO,
          "serving Prometheus metrics address={0}",
          opened.addresses().isEmpty() ? address : opened.addresses().getFirst());
    }
  }

  private Metrics completeMetrics() {
    Metrics current = metrics;
    if (current == null) {
      current = new Metrics(context.version());
      for (int i = 0; i < openSessions; i++) {
        current.timings().recordLogin();
      }
      metrics = current;
    }
    if (!hasComponentMetrics) {
      context.componentMetrics().forEach(current::add);
      hasComponentMetrics = true;
    }
    return current;
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(AdminRoute.of(TelemetrySection.METRICS, (_, replies) -> replies.json(scrape())));
  }

  private String scrape() throws InterruptedException {
    Metrics current = metrics;
    if (current == null) {
      throw new IllegalStateException(
          "metrics are not enabled; set telemetry.prometheus.bind_addr");
    }
    MetricsSnapshot snapshot = new MetricsCollector(context.node()).take();
    if (snapshot == null) {
      throw new NodeStoppingException();
    }
    return current.text(snapshot);
  }

  @Override
  public synchronized List<InetSocketAddress> addresses() {
    return server == null ? List.of() : server.addresses();
  }

  @Override
  public synchronized void stop() {
    if (server != null) {
      server.close();
      server = null;
    }
  }

  @Override
  public synchronized void close() {
    tls.close();
    if (traces != null) {
      traces.close();
    }
    if (metrics != null) {
      metrics.close();
    }
  }

  @Override
  public void onQuery(long nanos, boolean succeeded) {
    Metrics current = metrics;
    if (current != null) {
      current.timings().recordQuery(nanos, succeeded);
    }
  }

  @Override
  public void onHttpTransaction(long nanos, boolean committed) {
    Metrics current = metrics;
    if (current != null) {
      current.timings().recordTransaction(nanos, committed);
    }
  }

  @Override
  public void onHttpCommit(DbVersion version, @Nullable String traceparent, long nanos) {
    Traces current = traces;
    if (current != null) {
      current.recordCommit(version, traceparent, nanos);
    }
  }

  @Override
  public synchronized void onPostgresLogin() {
    openSessions++;
    if (metrics != null) {
      metrics.timings().recordLogin();
    }
  }

  @Override
  public synchronized void onPostgresLogout() {
    openSessions--;
    if (metrics != null) {
      metrics.timings().recordLogout();
    }
  }

  @Override
  public void onPostgresTransaction(long nanos, boolean committed) {
    Metrics current = metrics;
    if (current != null && committed) {
      current.timings().recordCommit(nanos);
    }
  }

  @Override
  public void onPostgresCommit(DbVersion version, long nanos) {
    Traces current = traces;
    if (current != null) {
      current.recordCommit(version, nanos);
    }
  }

  @Override
  public void merged(long nanos) {
    Metrics current = metrics;
    if (current != null) {
      current.timings().recordMerge(nanos);
    }
  }

  /// A large transaction arrives in several changesets; only the last one gets a span.
  @Override
  public void merged(Changeset.Full changeset, Duration lag, long nanos) {
    Metrics currentMetrics = metrics;
    if (currentMetrics != null) {
      currentMetrics.timings().recordLag(lag);
    }
    Traces currentTraces = traces;
    if (currentTraces != null && changeset.seqs().last().equals(changeset.lastSeq())) {
      currentTraces.recordMerge(changeset.actor(), changeset.version(), lag, nanos);
    }
  }
}
