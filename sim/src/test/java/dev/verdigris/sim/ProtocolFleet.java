package dev.verdigris.sim;

import dev.verdigris.healthprotocol.HealthEffect;
import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.healthprotocol.HealthProtocol;
import dev.verdigris.healthprotocol.InstanceDirectory;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.healthprotocol.ProbePlan;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.swim.Swim;
import dev.verdigris.swim.SwimConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.WallClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Runs only the membership and health protocols, which is cheap enough for 1,000 hosts. A host
/// returns an instance if the health protocol's verdict admits it to the first rank.
final class ProtocolFleet implements FaultFleet, InstanceDirectory {
  private static final String WEB = "web";
  private static final Set<String> INSTANCES = Set.of(WEB);
  private static final ProbePlan PLAN =
      new ProbePlan(1, List.of(new ProbePlan.Check(Duration.ofSeconds(10), false)), true);
  private static final Duration ROUND_TRIP = Duration.ofMillis(2);

  private final Schedule schedule = new Schedule();
  private final SplittableRandom random;
  private final FaultNetwork network;
  private final List<Host> hosts = new ArrayList<>();
  private final Map<ActorId, Host> byActor = new HashMap<>();

  private final class Host {
    final int index = hosts.size();
    final ActorId actor = new ActorId(random.nextLong(), random.nextLong());
    boolean hasPower = true;
    List<PersistedMember> stored = List.of();
    @Nullable Agent agent;
  }

  /// @param formerHosts the number of further members, which failed long ago
  ProtocolFleet(int size, int formerHosts, long seed) {
    random = new SplittableRandom(seed);
    network = new FaultNetwork(size, schedule, random.split());
    Timestamp generation = new HybridClock(this::unixNanos).now();
    var members = new ArrayList<PersistedMember>();
    var presences = new ArrayList<HealthPacket.Delta>();
    for (int i = 0; i < size + formerHosts; i++) {
      var host = new Host();
      var identity = new Identity(host.actor, addressOf(i), generation, ClusterId.DEFAULT);
      MemberUpdate state =
          i < size
              ? new MemberUpdate(identity, 0, Liveness.ALIVE, List.of(), 1)
              : new MemberUpdate(identity, 0, Liveness.DOWN, List.of(hosts.getFirst().actor));
      members.add(new PersistedMember(state, ROUND_TRIP));
      if (i < size) {
        hosts.add(host);
        byActor.put(host.actor, host);
        network.setListening(i, true);
        presences.add(
            new HealthPacket.Delta(
                new HealthPacket.Head(host.actor, generation.unixMillis(), 1),
                0,
                1,
                List.of(
                    new HealthPacket.Numbered(1, new HealthEntry.Presence(generation, false)))));
      }
    }
    var logs = new HealthPacket.Updates(presences, null);
    for (Host host : hosts) {
      host.stored = members;
      var agent = new Agent(host, generation);
      agent.health.onPacket(new HealthPacket(agent.swim.self(), host.actor, logs), schedule.now());
      agent.start();
    }
  }

  private long unixNanos() {
    return 1_800_000_000_000_000_000L + schedule.elapsedNanos();
  }

  private static NodeAddress addressOf(int host) {
    return NodeAddress.of(new byte[] {10, 0, (byte) (host >> 8), (byte) host}, 8787);
  }

  private Agent agentOf(int host) {
    return Objects.requireNonNull(hosts.get(host).agent);
  }

  @Override
  public Schedule schedule() {
    return schedule;
  }

  @Override
  public FaultNetwork network() {
    return network;
  }

  @Override
  public void cut(int below, int from) {
    network.cut(below, from);
  }

  @Override
  public void start(int host) {
    hosts.get(host).hasPower = true;
    network.setListening(host, true);
    var agent = new Agent(hosts.get(host), new HybridClock(this::unixNanos).now());
    agent.health.announceUnchecked(WEB, true, schedule.now());
    agent.start();
    agent.swim.announceTo(
        List.of(addressOf(0), addressOf(1), addressOf(2)), schedule.now(), agent::perform);
    agent.after(ROUND_TRIP, () -> agent.health.announceUnchecked(WEB, false, schedule.now()));
  }

  @Override
  public void stop(int host) {
    Agent agent = agentOf(host);
    agent.run(
        () -> agent.health.announceRestart(DiscoveryAgent.RESTART_GRACE, Map.of(), schedule.now()));
    schedule.after(
        Duration.ofMillis(5),
        () -> {
          agent.swim.leave(schedule.now(), agent::perform);
          agent.kill();
        });
  }

  @Override
  public void powerOff(int host) {
    agentOf(host).kill();
    hosts.get(host).hasPower = false;
  }

  @Override
  public void pause(int host, Duration duration) {
    agentOf(host).pausedUntilNanos = schedule.elapsedNanos() + duration.toNanos();
  }

  @Override
  public IntPredicate answersOf(int host) {
    boolean[] isLeftOut = agentOf(host).isLeftOut;
    return owner -> !isLeftOut[owner];
  }

  @Override
  public long probesOf(int host) {
    return agentOf(host).probes;
  }

  @Override
  public void close() {}

  @Override
  public boolean isOwner(ActorId actor) {
    return byActor.containsKey(actor);
  }

  @Override
  public Set<String> instancesOf(ActorId owner) {
    return isOwner(owner) ? INSTANCES : Set.of();
  }

  @Override
  public Set<String> remotelyProbed(ActorId owner) {
    return Set.of();
  }

  @Override
  public boolean isPassing(ActorId owner, String instance) {
    return true;
  }

  @Override
  public boolean mayOutliveOwner(ActorId owner, String instance) {
    return true;
  }

  @Override
  public boolean isProbeable(ActorId owner, String instance, boolean isOwnerOnLoopback) {
    return true;
  }

  @Override
  public ProbePlan planOf(ActorId owner, String instance) {
    return PLAN;
  }

  private final class Agent {
    final Host host;
    final Swim swim;
    final HealthProtocol health;
    final boolean[] isLeftOut = new boolean[hosts.size()];
    long probes;
    long pausedUntilNanos;
    private final Map<TimerKey, Schedule.Entry> timers = new HashMap<>();
    private long pollAtNanos;

    Agent(Host host, Timestamp generation) {
      this.host = host;
      host.agent = this;
      var self = new Identity(host.actor, addressOf(host.index), generation, ClusterId.DEFAULT);
      WallClock clock = ProtocolFleet.this::unixNanos;
      swim = new Swim(SwimConfig.DEFAULT, self, new HybridClock(clock), random.split());
      health =
          new HealthProtocol(
              self,
              new HealthProtocol.Settings(DiscoveryAgent.KEEP_UNSUPERVISED, false, false),
              ProtocolFleet.this,
              clock,
              random.split(),
              this::performHealth,
              schedule.now());
    }

    void start() {
      run(() -> {
        swim.start(host.stored, schedule.now(), this::perform);
        health.announcePresence(false, schedule.now());
        hosts.forEach(each -> health.onCatalogChanged(each.actor, schedule.now()));
      });
      after(
          Duration.ofMillis(500),
          () ->
              health.configure(
                  new HealthProtocol.Settings(DiscoveryAgent.KEEP_UNSUPERVISED, true, false)));
    }

    void kill() {
      host.stored = swim.membersToPersist();
      host.agent = null;
      network.setListening(host.index, false);
    }

    void after(Duration delay, Runnable task) {
      schedule.after(delay, () -> run(task));
    }

    void run(Runnable task) {
      if (pausedUntilNanos > schedule.elapsedNanos()) {
        schedule.at(pausedUntilNanos, () -> run(task));
      } else if (host.agent == this) {
        task.run();
        long next = health.poll(schedule.now()).nanos();
        if (pollAtNanos <= schedule.elapsedNanos() || next < pollAtNanos) {
          pollAtNanos = Math.max(next, schedule.elapsedNanos() + 1);
          schedule.at(pollAtNanos, () -> run(() -> {}));
        }
      }
    }

    private void send(NodeAddress address, boolean isResponse, Consumer<Agent> receive) {
      int to = (int) (address.low() & 0xffff);
      network.send(
          host.index,
          to,
          isResponse,
          () -> {
            Agent receiver = hosts.get(to).agent;
            if (receiver != null) {
              receiver.run(() -> receive.accept(receiver));
            }
          });
    }

    void perform(Effect effect) {
      if (effect instanceof Effect.Send(var address, Message.SwimPacket packet, _)) {
        send(
            address,
            packet.body().isResponse(),
            to -> to.swim.receive(packet, schedule.now(), to::perform));
      } else if (effect instanceof Effect.StartTimer(TimerKey.Swim key, var delay)
          && delay.toHours() == 0) {
        stopTimer(key);
        timers.put(
            key,
            schedule.after(
                delay, () -> run(() -> swim.timerFired(key, schedule.now(), this::perform))));
      } else if (effect instanceof Effect.StopTimer(var key)) {
        stopTimer(key);
      } else if (effect instanceof Effect.EmitEvent(var event)) {
        health.onMembership(event, schedule.now());
      }
    }

    private void stopTimer(TimerKey key) {
      Schedule.Entry timer = timers.remove(key);
      if (timer != null) {
        timer.cancel();
      }
    }

    private void performHealth(HealthEffect effect) {
      // The constructor of the fleet has handed out the first presences.
      if (effect instanceof HealthEffect.Send(var address, var packet)
          && schedule.elapsedNanos() > 0) {
        send(address, packet.body().isResponse(), to -> to.health.onPacket(packet, schedule.now()));
      } else if (effect instanceof HealthEffect.TestPort test) {
        boolean isOpen = probe(test.owner()) && !network.isLost() && !network.isLost();
        after(
            isOpen ? ROUND_TRIP : HealthProtocol.PROBE_TIMEOUT,
            () -> health.onPortTested(test, isOpen, schedule.now()));
      } else if (effect instanceof HealthEffect.RunCheck check) {
        boolean isOpen = probe(check.owner());
        ProbePlan.Outcome outcome =
            isOpen ? ProbePlan.Outcome.PASSED : ProbePlan.Outcome.INCONCLUSIVE;
        after(
            isOpen ? ROUND_TRIP : DiscoveryInstance.CHECK_TIMEOUT,
            () -> health.onCheckRun(check, outcome, schedule.now()));
      } else if (effect instanceof HealthEffect.StatusChanged(var owner, var status)) {
        Verdict verdict = status.verdictOf(WEB);
        isLeftOut[Objects.requireNonNull(byActor.get(owner)).index] =
            verdict != Verdict.SUPERVISED && verdict != Verdict.UNSUPERVISED;
      }
    }

    private boolean probe(ActorId owner) {
      probes++;
      Host target = Objects.requireNonNull(byActor.get(owner));
      return target.hasPower && !network.isCut(host.index, target.index);
    }
  }
}
