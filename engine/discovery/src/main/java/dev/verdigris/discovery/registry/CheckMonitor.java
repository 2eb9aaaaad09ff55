package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.TaskQueue.Timer;
import dev.verdigris.discovery.health.HealthTracker;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.health.HealthProtocol;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Drives the checks of this node, and announces their results. The package-private methods are
/// thread-safe: they pass the work to the health thread, which owns all state here.
final class CheckMonitor implements AutoCloseable {
  private static final System.Logger LOG = Environment.logger(CheckMonitor.class);

  /// The checks of a deregistered instance are announced as critical after this time, so that their
  /// old rows do not count if it is registered again while those wait to be deleted.
  private static final Duration DEREGISTRATION_DELAY = Duration.ofMillis(250);

  /// The longest time that an application gets to report again, if its TTL expired while this node
  /// was down and could not receive the report. It also limits how long ago that may be.
  private static final Duration TTL_GRACE_MAX = Duration.ofMinutes(5);

  /// The last report of a TTL check.
  record Heartbeat(long atMillis, Status status) {
    static @Nullable Heartbeat parse(@Nullable String stored) {
      if (stored == null) {
        return null;
      }
      String[] parts = stored.split(" ", 2);
      return new Heartbeat(
          Long.parseLong(parts[0]),
          Objects.requireNonNullElse(Status.parse(parts[1]), Status.CRITICAL));
    }

    String format() {
      return atMillis + " " + status.label();
    }
  }

  private final Environment node;
  private final Catalog catalog;
  private final HealthTracker health;
  private final RegistrySettings settings;
  private final RegistryCounters counters;
  private final Consumer<String> onRowChanged;
  private final Consumer<Running> onCriticalForTooLong;

  /// Other threads may read this map.
  private final Map<String, Running> checks = new ConcurrentHashMap<>();

  /// For each instance, how many of its checks still have a status from before this start.
  private final Map<String, Integer> unchecked = new HashMap<>();

  /// The instances whose deregistration is announced, with the timers that withdraw it.
  private final Map<String, Timer> deregistered = new HashMap<>();

  private boolean isClosed;

  /// The listeners run on the health thread and must not block.
  ///
  /// @param onRowChanged receives the ID of each check whose row is outdated
  /// @param onCriticalForTooLong receives a check after its `DeregisterCriticalServiceAfter`
  CheckMonitor(
      Environment node,
      Catalog catalog,
      HealthTracker health,
      RegistrySettings settings,
      RegistryCounters counters,
      Consumer<String> onRowChanged,
      Consumer<Running> onCriticalForTooLong) {
    this.node = node;
    this.catalog = catalog;
    this.health = health;
    this.settings = settings;
    this.counters = counters;
    this.onRowChanged = onRowChanged;
    this.onCriticalForTooLong = onCriticalForTooLong;
  }

  /// A check that is being monitored. Other threads may read its final fields.
  final class Running {
    final CheckDefinition definition;
    final Source source;
    final CheckState state;
    private @Nullable Runnable stopProbe;
    private @Nullable Timer expiry;
    private @Nullable Timer deregistration;
    private boolean isUnchecked;
    private boolean hasAnnounced;

    private Running(CheckDefinition definition, Source source, CheckState state) {
      this.definition = definition;
      this.source = source;
      this.state = state;
    }

    private void start() {
      checks.put(definition.id(), this);
      switch (definition.probe()) {
        case Probe.Periodic probe ->
            stopProbe = node.probes().start(probe, result -> health.execute(() -> onProbe(result)));
        case Probe.Alias alias ->
            stopProbe =
                new AliasProbe(catalog, definition.id(), alias, this::onProbe)
                    .start(
                        (delay, task) -> {
                          var _ = health.schedule(delay, task);
                        });
        case Probe.Ttl(Duration ttl) -> expireAfter(ttl);
        case Probe.Maintenance _ -> health.announce(current());
      }
    }

    private Check current() {
      return state.toCheck(definition);
    }

    private void setUnchecked(boolean value) {
      String instance = definition.serviceId();
      if (isUnchecked != value && !instance.isEmpty()) {
        isUnchecked = value;
        int count = unchecked.getOrDefault(instance, 0) + (value ? 1 : -1);
        unchecked.compute(instance, (_, _) -> count == 0 ? null : count);
        if (count == (value ? 1 : 0)) {
          health.announceUnchecked(instance, value);
        }
      }
    }

    /// Replays the last report from before a restart, so that the restart does not extend its TTL.
    private void resume(Heartbeat heartbeat, Duration ttl) {
      long ageMillis = Math.max(0, node.unixMillis() - heartbeat.atMillis);
      Duration left = ttl.minusMillis(ageMillis);
      Check current = current();
      if (left.isPositive()) {
        report(
            heartbeat.status, current.status() == heartbeat.status ? current.output() : "", left);
      } else if (current.status() != Status.CRITICAL && left.plus(TTL_GRACE_MAX).isPositive()) {
        setUnchecked(true);
        expireAfter(Collections.min(List.of(ttl, TTL_GRACE_MAX)));
      } else {
        expire();
      }
    }

    private void report(Status status, String output, Duration validFor) {
      expireAfter(validFor);
      apply(() -> state.set(status, output, node.unixMillis()), status);
    }

    private void expireAfter(Duration delay) {
      cancel(expiry);
      expiry = health.schedule(delay, this::expire);
    }

    private void expire() {
      apply(() -> state.set(Status.CRITICAL, "TTL expired", node.unixMillis()), Status.CRITICAL);
    }

    private void onProbe(ProbeResult result) {
      if (checks.get(definition.id()) != this) {
        return;
      }
      counters.probes.increment();
      // A restored definition comes from rows that any writer could have forged, so the reply of
      // its target is not disclosed.
      String output = source == Source.RESTORED ? result.summary() : result.output();
      apply(
          () -> state.onProbe(result.status(), output, definition.thresholds(), node.unixMillis()),
          result.status());
    }

    /// @param change returns whether the check's row has changed
    private void apply(BooleanSupplier change, Status result) {
      Status before = state.status();
      boolean hasRowChanged = change.getAsBoolean();
      // Peers may hold a result that the previous run announced but never stored.
      if (state.status() != before || !hasAnnounced) {
        hasAnnounced = true;
        health.announce(current());
      } else if (hasRowChanged) {
        health.showLocally(current());
      }
      setUnchecked(false);
      if (hasRowChanged) {
        onRowChanged.accept(definition.id());
      }
      if (state.status() != before) {
        counters.statusChanges.increment();
        String status = state.status().label();
        health.afterStep(
            () ->
                LOG.log(
                    Level.INFO,
                    "check status changed check={0} status={1}",
                    definition.id(),
                    status));
      }
      updateDeregistration(result);
    }

    private void updateDeregistration(Status result) {
      if (state.status() != Status.CRITICAL) {
        cancel(deregistration);
        deregistration = null;
      } else if (result == Status.CRITICAL
          && deregistration == null
          && !definition.deregisterAfter().isZero()
          && !definition.serviceId().isEmpty()) {
        deregistration =
            health.schedule(
                Collections.max(
                    List.of(definition.deregisterAfter(), settings.deregisterAfterMin())),
                () -> {
                  deregistration = null;
                  onCriticalForTooLong.accept(this);
                });
      }
    }

    private void stop() {
      checks.remove(definition.id(), this);
      cancel(expiry);
      cancel(deregistration);
      if (stopProbe != null) {
        stopProbe.run();
      }
    }
  }

  /// Begins to repeat the results that the rows may not carry to every node.
  void startRepeating() {
    health.repeat(
        HealthProtocol.REPEAT_INTERVAL,
        () -> {
          for (Running each : checks.values()) {
            Check current = each.current();
            if (current.status() != Status.PASSING || health.isAheadOfRow(current.id())) {
              health.announce(current);
            }
          }
        });
  }

  /// Starts a check.
  ///
  /// @param earlier its state from before this node started
  /// @param heartbeat its last report from before this node started
  Running start(
      CheckDefinition definition,
      Source source,
      @Nullable Check earlier,
      @Nullable Heartbeat heartbeat) {
    var state =
        earlier == null
            ? new CheckState(definition.initialStatus(), "", node.unixMillis())
            : new CheckState(earlier.status(), earlier.output(), earlier.changedAtMillis());
    var check = new Running(definition, source, state);
    whileOpen(
        () -> {
          check.start();
          check.setUnchecked(earlier != null && definition.probe() instanceof Probe.Periodic);
          if (heartbeat != null && definition.probe() instanceof Probe.Ttl(Duration ttl)) {
            check.resume(heartbeat, ttl);
          }
        });
    return check;
  }

  /// Gives a check another definition. It keeps its status.
  Running replace(Running before, CheckDefinition definition, Source source) {
    var check = new Running(definition, source, before.state);
    whileOpen(
        () -> {
          before.stop();
          if (!before.definition.probe().equals(definition.probe())) {
            check.state.clearOutput();
            health.showLocally(check.current());
            onRowChanged.accept(definition.id());
          }
          check.start();
          check.setUnchecked(before.isUnchecked);
          before.setUnchecked(false);
        });
    return check;
  }

  /// Ends a check.
  ///
  /// @param isInstanceRemoved whether its instance is removed with it
  void stop(Running check, boolean isInstanceRemoved) {
    whileOpen(
        () -> {
          check.stop();
          Check last = check.current();
          long at = Math.max(node.unixMillis(), last.changedAtMillis() + 1);
          Check ended =
              last.withState(
                  last.isMaintenance() ? Status.PASSING : Status.CRITICAL, "Deregistered", at);
          if (isInstanceRemoved) {
            var _ = health.schedule(DEREGISTRATION_DELAY, () -> announceEnd(check, ended));
          } else if (last.isMaintenance()) {
            announceEnd(check, ended);
          } else {
            check.setUnchecked(false);
          }
        });
  }

  private void announceEnd(Running check, Check ended) {
    if (!checks.containsKey(ended.id())) {
      health.announce(ended);
    }
    check.setUnchecked(false);
  }

  /// Hides an instance on all nodes before its row is deleted. The announcement is always withdrawn,
  /// so that no copy of it can hide a later registration.
  void announceDeregistration(String serviceId) {
    whileOpen(
        () -> {
          announceRegistered(serviceId, false);
          cancel(
              deregistered.put(
                  serviceId,
                  health.schedule(HealthProtocol.REPEAT_INTERVAL, () -> withdraw(serviceId))));
        });
  }

  /// Returns when this node's catalog no longer hides these instances.
  void withdrawDeregistrations(List<String> serviceIds) {
    var _ =
        health.call(
            () -> {
              serviceIds.forEach(this::withdraw);
              return true;
            });
  }

  private void withdraw(String serviceId) {
    Timer timer = deregistered.remove(serviceId);
    if (timer != null) {
      cancel(timer);
      announceRegistered(serviceId, true);
    }
  }

  private void announceRegistered(String serviceId, boolean isRegistered) {
    Status status = isRegistered ? Status.PASSING : Status.CRITICAL;
    health.announce(Check.of(Check.DEREGISTRATION_PREFIX + serviceId, serviceId, status));
  }

  private void whileOpen(Runnable task) {
    health.execute(
        () -> {
          if (!isClosed) {
            task.run();
          }
        });
  }

  @Nullable String latestOutput(String id) {
    Running check = checks.get(id);
    return check == null ? null : check.state.latestOutput();
  }

  /// Applies a report to a TTL check. The result completes when this node's catalog shows it.
  CompletableFuture<Heartbeat> report(String id, Status status, String output) {
    var done = new CompletableFuture<Heartbeat>();
    health.execute(
        () -> {
          try {
            Heartbeat heartbeat = applyReport(id, status, output);
            health.afterStep(() -> done.complete(heartbeat));
          } catch (RegistryException | RuntimeException failure) {
            done.completeExceptionally(failure);
          }
        });
    return done;
  }

  private Heartbeat applyReport(String id, Status status, String output) throws RegistryException {
    Running check = checks.get(id);
    if (check == null) {
      throw Registrations.unknownCheck(health.localName(), id);
    }
    if (!(check.definition.probe() instanceof Probe.Ttl(Duration ttl))) {
      throw new RegistryException(Reason.INVALID, "check " + id + " is not a TTL check");
    }
    check.report(status, output, ttl);
    return new Heartbeat(node.unixMillis(), status);
  }

  private static void cancel(@Nullable Timer timer) {
    if (timer != null) {
      timer.cancel();
    }
  }

  @Override
  public void close() {
    var _ =
        health.call(
            () -> {
              isClosed = true;
              List.copyOf(checks.values()).forEach(Running::stop);
              return true;
            });
  }
}
