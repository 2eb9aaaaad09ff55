package dev.verdigris.discovery.registry;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.checks.ProbeResult;
import dev.verdigris.discovery.checks.ProbeRunner;
import dev.verdigris.discovery.concurrent.Worker;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.model.Status;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Drives the checks of this node: starts their probes, and runs their timers. Confined to the
/// registry's thread.
final class CheckMonitor implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(CheckMonitor.class);

  /// Receives the consequences of results and timers.
  interface Listener {
    void changed(String checkId);

    /// A check has been critical for its `DeregisterCriticalServiceAfter`.
    void criticalForTooLong(CheckDefinition check);
  }

  private final Worker worker;
  private final RegistrySettings settings;
  private final RegistryCounters counters;
  private final Listener listener;

  /// Created for the first probe.
  private @Nullable ProbeRunner probes;

  CheckMonitor(
      Worker worker, RegistrySettings settings, RegistryCounters counters, Listener listener) {
    this.worker = worker;
    this.settings = settings;
    this.counters = counters;
    this.listener = listener;
  }

  /// A check that is being monitored.
  final class Running {
    final CheckDefinition definition;
    final Source source;
    final CheckState state;
    private @Nullable Runnable stopProbe;
    private @Nullable Future<?> expiry;
    private @Nullable Future<?> deregistration;
    private boolean isStopped;

    private Running(CheckDefinition definition, Source source, CheckState state) {
      this.definition = definition;
      this.source = source;
      this.state = state;
    }

    /// Applies a report to a TTL check.
    ///
    /// @param age how long ago the report was made
    void report(Status status, String output, Duration age) {
      if (definition.probe() instanceof Probe.Ttl(Duration ttl)) {
        if (age.compareTo(ttl) >= 0) {
          expire();
        } else {
          expireAfter(ttl.minus(age));
          apply(() -> state.set(status, output, System.currentTimeMillis()), status);
        }
      }
    }

    private void expireAfter(Duration delay) {
      cancel(expiry);
      expiry = worker.schedule(delay, this::expire);
    }

    private void expire() {
      apply(
          () -> state.set(Status.CRITICAL, "TTL expired", System.currentTimeMillis()),
          Status.CRITICAL);
    }

    private void onProbe(ProbeResult result) {
      if (isStopped) {
        return;
      }
      counters.probes.increment();
      // A restored definition comes from rows that any writer could have forged, so the reply of
      // its target is not disclosed.
      String output = source == Source.RESTORED ? result.summary() : result.output();
      apply(
          () ->
              state.onProbe(
                  result.status(), output, definition.thresholds(), System.currentTimeMillis()),
          result.status());
    }

    /// @param change returns whether the check's row has changed
    private void apply(BooleanSupplier change, Status result) {
      Status before = state.status();
      if (change.getAsBoolean()) {
        listener.changed(definition.id());
      }
      if (state.status() != before) {
        counters.statusChanges.increment();
        LOG.log(
            Level.INFO,
            "check status changed check={0} status={1}",
            definition.id(),
            state.status().label());
      }
      if (state.status() != Status.CRITICAL) {
        cancel(deregistration);
        deregistration = null;
      } else if (result == Status.CRITICAL
          && deregistration == null
          && !definition.deregisterAfter().isZero()
          && !definition.serviceId().isEmpty()) {
        deregistration =
            worker.schedule(
                Collections.max(
                    List.of(definition.deregisterAfter(), settings.deregisterAfterMin())),
                () -> {
                  deregistration = null;
                  listener.criticalForTooLong(definition);
                });
      }
    }

    void stop() {
      isStopped = true;
      cancel(expiry);
      cancel(deregistration);
      if (stopProbe != null) {
        stopProbe.run();
      }
    }
  }

  Running start(CheckDefinition definition, Source source, CheckState state) {
    var check = new Running(definition, source, state);
    switch (definition.probe()) {
      case Probe.Periodic probe -> {
        if (probes == null) {
          probes = new ProbeRunner(settings.authorities());
        }
        check.stopProbe =
            probes.start(probe, result -> worker.execute(() -> check.onProbe(result)));
      }
      case Probe.Ttl(Duration ttl) -> check.expireAfter(ttl);
      case Probe.Maintenance _ -> {}
    }
    return check;
  }

  private static void cancel(@Nullable Future<?> timer) {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  public void close() {
    if (probes != null) {
      probes.close();
    }
  }
}
