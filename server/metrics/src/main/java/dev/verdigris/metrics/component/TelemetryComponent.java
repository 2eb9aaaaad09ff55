package dev.verdigris.metrics.component;

import dev.verdigris.config.Config;
import dev.verdigris.config.Telemetry;
import dev.verdigris.http.RequestListener;
import dev.verdigris.metrics.Metrics;
import dev.verdigris.metrics.MetricsServer;
import dev.verdigris.metrics.MetricsSnapshot;
import dev.verdigris.metrics.Timings;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.MergeListener;
import dev.verdigris.postgres.SessionListener;
import dev.verdigris.store.Commit;
import dev.verdigris.traces.Traces;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Those who watch the node from outside, as far as the configuration wants any. Without them none
/// of their libraries is loaded, and what they would be told goes nowhere. Any thread.
final class TelemetryComponent implements RequestListener, MergeListener, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(TelemetryComponent.class.getName());

  private final ActorId self;
  private Telemetry config; // guarded by this, as is what follows
  private MetricsSnapshot.@Nullable Source figures;
  private @Nullable MetricsServer server;
  private int openSessions;
  private volatile @Nullable Metrics metrics; // once there, to the end: counters go on
  private volatile @Nullable Traces traces;

  /// @throws IllegalArgumentException if traces are wanted as the environment says, and it says
  ///     nothing that can be done
  private TelemetryComponent(Telemetry config, ActorId self) {
    this.self = self;
    this.config = config;
    metrics = config.prometheusAddr() == null ? null : new Metrics(LifecycleOperations.version());
    traces = traces(config);
  }

  static TelemetryComponent of(Config config, ActorId self) {
    return new TelemetryComponent(config.get(Telemetry.class), self);
  }

  private @Nullable Traces traces(Telemetry wanted) {
    return wanted.traces() == null
        ? null
        : new Traces(wanted.traces().collector(), self, LifecycleOperations.version());
  }

  SessionListener sessions() {
    return new Sessions();
  }

  @Override
  public void queried(long nanos, boolean hasSucceeded) {
    Metrics told = metrics;
    if (told != null) {
      told.timings().queried(nanos, hasSucceeded);
    }
  }

  @Override
  public void transacted(long nanos, boolean isCommitted) {
    Metrics told = metrics;
    if (told != null) {
      told.timings().transacted(nanos, isCommitted);
    }
  }

  @Override
  public void committed(Commit commit, @Nullable String traceparent, long nanos) {
    Traces told = traces;
    if (told != null) {
      told.committed(commit.version(), traceparent, nanos);
    }
  }

  @Override
  public void merged(long nanos) {
    Metrics told = metrics;
    if (told != null) {
      told.timings().merged(nanos);
    }
  }

  /// Of a large transaction, which comes in pieces, the last has the span.
  @Override
  public void merged(Changeset.Full changeset, Duration lag, long nanos) {
    Metrics told = metrics;
    if (told != null) {
      told.timings().lagged(lag);
    }
    Traces asWell = traces;
    if (asWell != null && changeset.seqs().last().equals(changeset.lastSeq())) {
      asWell.merged(changeset.actor(), changeset.version(), lag, nanos);
    }
  }

  /// What there is to hear of PostgreSQL's clients.
  private final class Sessions implements SessionListener {
    @Override
    public void began() {
      count(1);
    }

    @Override
    public void ended() {
      count(-1);
    }

    @Override
    public void queried(long nanos, boolean hasSucceeded) {
      TelemetryComponent.this.queried(nanos, hasSucceeded);
    }

    @Override
    public void transacted(long nanos, boolean hasSucceeded) {
      Metrics told = metrics;
      if (told != null && hasSucceeded) {
        told.timings().committed(nanos);
      }
    }

    @Override
    public void committed(Commit commit, long nanos) {
      Traces told = traces;
      if (told != null) {
        told.committed(commit.version(), nanos);
      }
    }
  }

  private synchronized void count(int session) {
    openSessions += session;
    if (metrics != null) {
      tell(metrics.timings(), session);
    }
  }

  private static void tell(Timings timings, int sessions) {
    for (int i = 0; i < sessions; i++) {
      timings.sessionBegan();
    }
    if (sessions < 0) {
      timings.sessionEnded();
    }
  }

  /// Lets them ask.
  ///
  /// @return ends that; to be closed before what the figures are of
  /// @throws IOException if their address cannot be had
  synchronized AutoCloseable serve(MetricsSnapshot.Source source) throws IOException {
    figures = source;
    listen(config.prometheusAddr());
    return this::endServing;
  }

  /// Takes up another configuration.
  synchronized void use(Telemetry next) throws ReloadFailedException {
    if (!Objects.equals(next.traces(), config.traces())) {
      try {
        Traces former = traces;
        traces = traces(next);
        if (former != null) {
          former.close();
        }
      } catch (IllegalArgumentException wrong) {
        throw new ReloadFailedException("traces stay as they were: " + wrong.getMessage(), wrong);
      }
    }
    if (!Objects.equals(next.prometheusAddr(), config.prometheusAddr())) {
      try {
        listen(next.prometheusAddr());
      } catch (IOException taken) {
        throw new ReloadFailedException(
            "the address for Prometheus stays as it was: " + taken.getMessage(), taken);
      }
    }
    config = next;
  }

  private void listen(@Nullable InetSocketAddress address) throws IOException {
    MetricsServer former = server;
    if (address == null || figures == null) {
      server = null;
    } else {
      if (metrics == null) {
        var begun = new Metrics(LifecycleOperations.version());
        tell(begun.timings(), openSessions);
        metrics = begun;
      }
      server = new MetricsServer(address, Objects.requireNonNull(metrics), figures);
      LOG.log(Level.INFO, "metrics for Prometheus address={0}", server.address());
    }
    if (former != null) {
      former.close();
    }
  }

  /// With the port that was taken, if 0 was asked for; null while they cannot be asked for.
  synchronized @Nullable InetSocketAddress metricsAddress() {
    return server == null ? null : server.address();
  }

  private synchronized void endServing() {
    if (server != null) {
      server.close();
      server = null;
    }
    figures = null;
  }

  @Override
  public synchronized void close() {
    if (traces != null) {
      traces.close();
    }
    if (metrics != null) {
      metrics.close();
    }
  }
}
