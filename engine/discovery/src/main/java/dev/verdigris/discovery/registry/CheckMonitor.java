package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.TaskQueue.Timer;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.healthprotocol.HealthEntry.Registration;
import dev.verdigris.healthprotocol.HealthProtocol;
import dev.verdigris.time.Moment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Drives the checks of this node, and announces their results. The package-private methods are
/// thread-safe: they pass the work to the health thread, which owns all state here.
final class CheckMonitor {
  private static final System.Logger LOG = Environment.logger(CheckMonitor.class);

  /// The checks of a deregistered instance are announced as critical after this time, so that their
  /// old rows do not count if it is registered again while those wait to be deleted.
  private static final Duration DEREGISTRATION_DELAY = Duration.ofMillis(250);

  /// A new endpoint of an instance is announced after this time, because that hides the old row. A
  /// row that is on time thus leaves no gap.
  private static final Duration MOVE_DELAY = Duration.ofMillis(250);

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

  /// The announcements that wait for the [#MOVE_DELAY], by instance.
  private final Map<String, Registration> moves = new HashMap<>();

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
    private @Nullable Moment expiresAt;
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
                    .start((delay, task) -> {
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
      expiresAt = node.now().plus(delay);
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
      if (state.status() != before) {
        announceMove(definition.serviceId()); // this status is not that of the old endpoint
      }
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
        String output = state.status() == Status.PASSING ? "" : " output=" + current().summary();
        health.afterStep(() ->
            LOG.log(
                Level.INFO,
                "check status changed check={0} status={1}{2}",
                definition.id(),
                status,
                output));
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
      Status initialStatus,
      @Nullable Check earlier,
      @Nullable Heartbeat heartbeat) {
    var state =
        earlier == null
            ? new CheckState(initialStatus, "", node.unixMillis())
            : new CheckState(earlier.status(), earlier.output(), earlier.changedAtMillis());
    var check = new Running(definition, source, state);
    whileOpen(() -> {
      check.start();
      check.setUnchecked(
          earlier != null
              && (definition.probe() instanceof Probe.Periodic
                  || definition.probe() instanceof Probe.Alias));
      if (heartbeat != null && definition.probe() instanceof Probe.Ttl(Duration ttl)) {
        check.resume(heartbeat, ttl);
      }
    });
    return check;
  }

  /// Gives a check another definition. It keeps its status.
  Running replace(Running before, CheckDefinition definition, Source source) {
    var check = new Running(definition, source, before.state);
    whileOpen(() -> {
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

  /// Starts a check again with its initial status, because its instance has another endpoint.
  Running restart(Running before, CheckDefinition definition, Source source) {
    long at = Math.max(node.unixMillis(), before.current().changedAtMillis() + 1);
    var check = new Running(definition, source, new CheckState(definition.initialStatus(), "", at));
    whileOpen(() -> {
      before.stop();
      announceMove(definition.serviceId());
      health.announce(check.current());
      check.start();
      before.setUnchecked(false);
    });
    return check;
  }

  /// Ends a check.
  ///
  /// @param isInstanceRemoved whether its instance is removed with it
  void stop(Running check, boolean isInstanceRemoved) {
    whileOpen(() -> {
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

  /// Announces that a maintenance has ended, whose row a previous run could not delete.
  void announceEndOfMaintenance(Check row) {
    whileOpen(() -> {
      long at = Math.max(node.unixMillis(), row.changedAtMillis() + 1);
      health.announce(row.withState(Status.PASSING, "Deregistered", at));
    });
  }

  /// Ends a check, and lets its last result count until its row is deleted.
  void stopSilently(Running check) {
    whileOpen(() -> {
      check.stop();
      check.setUnchecked(false);
    });
  }

  private void announceEnd(Running check, Check ended) {
    Running successor = checks.get(ended.id());
    health.announce(successor == null ? ended : successor.current());
    check.setUnchecked(false);
  }

  /// Tells all nodes which row of an instance is valid, before that row is written.
  ///
  /// @param service null if the instance has been deregistered
  /// @param isMove whether the instance was registered before, with another endpoint
  void announceRegistration(String id, @Nullable Service service, boolean isMove) {
    var registration =
        new Registration(id, service != null, service == null ? 0 : service.endpointHash());
    whileOpen(() -> {
      if (!isMove) {
        moves.remove(id);
        health.announce(registration);
      } else if (moves.put(id, registration) == null) {
        var _ = health.schedule(MOVE_DELAY, () -> announceMove(id));
      }
    });
  }

  /// Ends a registration without an announcement.
  void forgetRegistration(String id) {
    whileOpen(() -> {
      announceMove(id);
      health.forgetRegistration(id);
    });
  }

  private void announceMove(String id) {
    Registration waiting = moves.remove(id);
    if (waiting != null) {
      health.announce(waiting);
    }
  }

  /// Stops the checks, and tells peers for how long each instance may stay without them.
  void stopForRestart(Duration usual) {
    var _ =
        health.call(() -> {
          isClosed = true;
          List.copyOf(moves.keySet()).forEach(this::announceMove);
          var shorter = new TreeMap<String, Duration>();
          for (Running each : List.copyOf(checks.values())) {
            Duration left = each.expiresAt == null ? usual : each.expiresAt.since(node.now());
            if (left.compareTo(usual) < 0) {
              shorter.merge(each.definition.serviceId(), left, CheckMonitor::min);
            }
            each.stop();
          }
          // The TTL of one of the node's own checks limits all its instances.
          Duration limit = Objects.requireNonNullElse(shorter.remove(""), usual);
          shorter.values().removeIf(each -> each.compareTo(limit) >= 0);
          health.announceRestart(limit, shorter);
          return true;
        });
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private void whileOpen(Runnable task) {
    health.execute(() -> {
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
    health.execute(() -> {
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
}
