package dev.verdigris.sim;

import dev.verdigris.health.HealthEffect;
import dev.verdigris.health.HealthEntry.CheckResult;
import dev.verdigris.health.HealthEntry.CheckStatus;
import dev.verdigris.health.HealthProtocol;
import dev.verdigris.health.InstanceDirectory;
import dev.verdigris.health.OwnerStatus;
import dev.verdigris.model.ActorId;
import dev.verdigris.sim.HealthCluster.Instance;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Drives the production [HealthProtocol] beside one simulated process, as the discovery component
/// does. Each instance has one check with the instance's ID.
final class HealthAgent implements InstanceDirectory {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  final HealthProtocol protocol;
  final long startedNanos;
  long probes;

  private final HealthCluster cluster;
  private final SimHost host;
  private final SimProcess process;
  private final Schedule schedule;
  private final Map<Instance, CheckResult> announced = new HashMap<>();
  private Schedule.@Nullable Entry alarm;
  private Moment alarmAt = Moment.START;

  HealthAgent(HealthCluster cluster, SimHost host) {
    this.cluster = cluster;
    this.host = host;
    process = Objects.requireNonNull(host.process());
    schedule = cluster.world.schedule;
    startedNanos = schedule.elapsedNanos();
    protocol =
        new HealthProtocol(
            process.self(),
            new HealthProtocol.Settings(Duration.ofMinutes(10), false, false),
            this,
            host::unixNanos,
            cluster.world.seededRandom.stream("health " + host.index + " " + host.processCount),
            this::perform,
            schedule.now());
  }

  void start() {
    for (Instance each : cluster.instancesOf(host.actor).values()) {
      protocol.announceUnchecked(each.id, true, schedule.now());
      later(each.firstCheckTakes, () -> check(each, true));
    }
    protocol.announcePresence(false, schedule.now());
    cluster.world.hosts.forEach(each -> protocol.onCatalogChanged(each.actor));
    submit(
        () -> protocol.configure(new HealthProtocol.Settings(Duration.ofMinutes(10), true, false)));
  }

  /// Runs an input and then the protocol, as soon as the process has the CPU.
  void submit(Runnable input) {
    if (host.process() != process) {
      return;
    }
    if (host.pausedUntilNanos > schedule.elapsedNanos()) {
      schedule.at(host.pausedUntilNanos, () -> submit(input));
      return;
    }
    input.run();
    Moment next = protocol.poll(schedule.now());
    if (alarm == null || alarmAt.isAfter(next)) {
      if (alarm != null) {
        alarm.cancel();
      }
      alarmAt = next;
      alarm = later(next.since(schedule.now()), () -> alarm = null);
    }
  }

  Schedule.Entry later(Duration delay, Runnable input) {
    return schedule.after(delay, () -> submit(input));
  }

  private void check(Instance instance, boolean isFirst) {
    CheckResult before = reported(instance);
    CheckStatus status = instance.passesCheck() ? CheckStatus.PASSING : CheckStatus.CRITICAL;
    if (isFirst || status != before.status()) {
      long now = Math.max(host.unixNanos() / 1_000_000, before.changedAtMillis() + 1);
      var result =
          new CheckResult(
              instance.id, status, status == before.status() ? before.changedAtMillis() : now, "");
      announced.put(instance, result);
      protocol.announceResult(result, schedule.now());
    }
    if (isFirst) {
      protocol.announceUnchecked(instance.id, false, schedule.now());
    }
    later(CHECK_INTERVAL, () -> check(instance, false));
  }

  private void perform(HealthEffect effect) {
    switch (effect) {
      case HealthEffect.Send(var to, var packet) -> cluster.send(host, to, packet);
      case HealthEffect.Probe(var owner, var id, _) -> {
        probes++;
        Duration answer = cluster.connect(host, instance(owner, id));
        boolean isOpen = answer != null && instance(owner, id).isOpen;
        later(
            answer == null ? HealthProtocol.PROBE_TIMEOUT : answer,
            () -> protocol.onProbeResult(owner, id, isOpen, schedule.now()));
      }
      case HealthEffect.CheckChanged(var owner, var result) ->
          announced.put(instance(owner, result.checkId()), result);
      case HealthEffect.AnnouncementsEnded(var owner) ->
          announced.keySet().removeAll(cluster.instancesOf(owner).values());
      case HealthEffect.AnnouncementsStarted _, HealthEffect.StatusChanged _ -> {}
    }
  }

  private Instance instance(ActorId owner, String id) {
    return Objects.requireNonNull(cluster.instancesOf(owner).get(id));
  }

  /// Returns the later of an instance's announcement and its row.
  CheckResult reported(Instance instance) {
    CheckResult row = cluster.rowAt(host, instance);
    CheckResult result = announced.get(instance);
    return result != null && result.changedAtMillis() > row.changedAtMillis() ? result : row;
  }

  /// Returns whether a lookup includes the instance, apart from the last resort of an isolated node.
  boolean returns(Instance instance) {
    OwnerStatus.Verdict verdict = protocol.statusOf(instance.host.actor).verdictOf(instance.id);
    return reported(instance).status() == CheckStatus.PASSING
        && (verdict == OwnerStatus.Verdict.SUPERVISED
            || verdict == OwnerStatus.Verdict.UNSUPERVISED);
  }

  @Override
  public boolean isOwner(ActorId actor) {
    return true;
  }

  @Override
  public Set<String> instancesOf(ActorId owner) {
    return cluster.instancesOf(owner).keySet();
  }

  @Override
  public Set<String> remotelyProbed(ActorId owner) {
    return instancesOf(owner).contains(HealthCluster.PUBLIC)
        ? Set.of(HealthCluster.PUBLIC)
        : Set.of();
  }

  @Override
  public boolean isPassing(ActorId owner, String id) {
    return reported(instance(owner, id)).status() == CheckStatus.PASSING;
  }

  @Override
  public boolean isProbeable(ActorId owner, String id, boolean isOwnerOnLoopback) {
    return true;
  }
}
