package dev.verdigris.sim;

import dev.verdigris.sim.DiscoveryInstance.Kind;
import dev.verdigris.sim.DiscoveryInstance.State;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Populates a [DiscoveryCluster], and injects random faults that overlap. Each fault ends on its own.
///
/// As in swarm testing, a seed uses only a random part of the kinds of fault. Half the faults hit
/// the host of the previous one, because most bugs need two faults in one place.
final class DiscoveryFaults {
  /// Each host has an instance of it that never fails, so last known instances do not apply.
  static final String COMMON = "common";

  /// It has few instances, so an isolated node falls back on the last known ones.
  static final String RARE = "rare";

  static final String ANCHOR = "anchor";

  enum Fault {
    INSTANCE_FAILS,
    INSTANCE_FLAPS,
    PORT_BLOCKED,
    MOVE,
    DEREGISTRATION,
    MAINTENANCE,
    NODE_MAINTENANCE,
    AGENT_RESTARTS,
    GROUP_RESTARTS,
    AGENT_CRASHES,
    AGENT_FLAPS,
    AGENT_LEAVES,
    PAUSE,
    POWER_FAILS,
    RENAME,
    REPLACEMENT,
    PARTITION,
    UDP_BLOCKED,
    LINK_FLAPS,
    PACKET_LOSS,
    STORE_STALLS,
    DISK_FULL,
    CLOCK_JUMPS
  }

  private static final Set<Fault> NEED_DISCOVERY =
      EnumSet.of(
          Fault.INSTANCE_FAILS,
          Fault.INSTANCE_FLAPS,
          Fault.PORT_BLOCKED,
          Fault.MOVE,
          Fault.DEREGISTRATION,
          Fault.MAINTENANCE,
          Fault.NODE_MAINTENANCE,
          Fault.AGENT_LEAVES,
          Fault.RENAME);

  private final DiscoveryCluster cluster;
  private final DiscoveryClients clients;
  private final RandomGenerator random;
  private final List<Fault> enabled = new ArrayList<>();

  /// What the faults in progress have claimed, so that two do not undo each other.
  private final Set<String> claims = new HashSet<>();

  private final int instancesPerHost;
  private DiscoveryHost victim;
  private int endpoints;

  /// Added to the duration of faults, in the runs that outlast the product's timers.
  private Duration extension = Duration.ZERO;

  DiscoveryFaults(DiscoveryCluster cluster, DiscoveryClients clients, int instancesPerHost) {
    this.instancesPerHost = instancesPerHost;
    this.cluster = cluster;
    this.clients = clients;
    random = cluster.world.seededRandom.stream("discovery faults");
    victim = pick(cluster.hosts);
    while (enabled.size() < 3) {
      Stream.of(Fault.values()).filter(_ -> random.nextInt(3) == 0).forEach(enabled::add);
    }
  }

  /// Starts the agents, and registers instances of random kinds.
  void populate() {
    populate(false);
  }

  void populate(boolean haveAllDiscovery) {
    cluster.checkDurationMax = Duration.ofMillis(random.nextBoolean() ? 5 : 400);
    double loss = random.nextInt(3) == 0 ? random.nextDouble(0.02) : 0;
    RandomGenerator rows = cluster.world.seededRandom.stream("rows");
    boolean doAllServeRows = rows.nextBoolean();
    int withDiscovery = // all, none, or at least three
        switch (random.nextInt(6)) {
          case 0 -> 0;
          case 1 -> random.nextInt(3, cluster.hosts.size() + 1);
          default -> cluster.hosts.size();
        };
    for (DiscoveryHost host : cluster.hosts) {
      host.loss = loss;
      host.hasDiscovery = haveAllDiscovery || host.index < withDiscovery;
      if (!host.hasDiscovery) {
        cluster.after(between(0, 1), () -> cluster.start(host));
        continue;
      }
      host.hasSqlServices = doAllServeRows || rows.nextInt(3) == 0;
      var own = new ArrayList<>(List.of(create(host, COMMON, ANCHOR, Kind.NO_CHECK)));
      for (int i = 0; i < instancesPerHost; i++) {
        String service = random.nextInt(5) == 0 ? RARE : COMMON;
        Kind kind = pick(Kind.registered());
        own.add(create(host, service, "app" + i, rows.nextInt(4) == 0 ? Kind.ROW : kind));
      }
      for (DiscoveryInstance each : own) {
        each.isInFile =
            each.id.equals(ANCHOR)
                || each.kind == Kind.SCRIPT
                || (random.nextInt(8) == 0 && each.kind != Kind.ROW);
        each.isRegistered = each.isInFile;
      }
      cluster.after(
          between(0, 1),
          () -> {
            cluster.start(host);
            own.stream()
                .filter(each -> !each.isInFile)
                .forEach(each -> clients.register(each, null, () -> {}));
          });
    }
  }

  private DiscoveryInstance create(DiscoveryHost host, String service, String id, Kind kind) {
    endpoints++;
    boolean isPod = !kind.usesHostAddress() && random.nextBoolean();
    int seconds = kind == Kind.TTL ? pick(List.of(6, 15, 45)) : pick(List.of(1, 1, 3, 10));
    return cluster.add(
        new DiscoveryInstance(
            host,
            service,
            id,
            kind,
            isPod ? "10.1." + host.index + "." + endpoints : host.address,
            isPod ? 8_000 : 8_000 + endpoints,
            Duration.ofSeconds(seconds)));
  }

  /// Schedules the beginnings of faults.
  ///
  /// @param newExtension how much longer than usual the faults last
  void schedule(int count, Duration within, Duration newExtension) {
    extension = newExtension;
    for (int i = 0; i < count; i++) {
      cluster.after(
          SeededRandom.between(Duration.ZERO, within, random),
          () -> {
            victim = random.nextBoolean() ? victim : pick(cluster.hosts);
            inject(pick(enabled), victim);
          });
    }
  }

  /// Schedules a fault of a whole group of hosts: a partition, a broken link to another group, or a power
  /// failure from which one host returns first.
  void scheduleWideFault() {
    cluster.after(between(0.5, 2), this::injectWideFault);
  }

  private void injectWideFault() {
    boolean isFirst = cluster.membershipFaults == 0;
    List<DiscoveryHost> group = groupWith(victim);
    var others = new ArrayList<>(cluster.hosts);
    others.removeAll(group);
    Duration duration = between(20, 35);
    if (random.nextInt(3) == 0) {
      reboot(victim, between(5, 10));
      group.forEach(each -> reboot(each, duration));
    } else {
      List<DiscoveryHost> far =
          others.subList(0, random.nextBoolean() ? others.size() : Math.ceilDiv(others.size(), 2));
      claim("partition 0", done -> end(duration, cluster.cut(group, far, true, true), done));
    }
    cluster.faultsAfterWideFault = isFirst ? cluster.membershipFaults : -1;
  }

  boolean hasEnded() {
    return claims.isEmpty();
  }

  private void inject(Fault fault, DiscoveryHost host) {
    Duration duration = (random.nextInt(3) == 0 ? between(0.5, 5) : between(5, 45)).plus(extension);
    if (!host.hasDiscovery && NEED_DISCOVERY.contains(fault)) {
      return;
    }
    DiscoveryInstance instance =
        host.hasDiscovery ? pickInstance(host) : DiscoveryInstance.ofHost(host);
    switch (fault) {
      case INSTANCE_FAILS ->
          claim(
              instance,
              done -> {
                cluster.setState(instance, pickFailure());
                end(duration, () -> cluster.setState(instance, State.HEALTHY), done);
              });
      case INSTANCE_FLAPS -> claim(instance, done -> flap(instance, random.nextInt(2, 12), done));
      case PORT_BLOCKED ->
          claim(
              instance,
              done -> {
                setFirewalled(instance, true);
                end(duration, () -> setFirewalled(instance, false), done);
              });
      case MOVE -> claimRegistration(instance, done -> move(instance, done));
      case DEREGISTRATION ->
          claimRegistration(instance, done -> deregister(instance, duration, done));
      case MAINTENANCE ->
          claim(
              instance,
              done ->
                  clients.setMaintenance(
                      instance,
                      true,
                      () ->
                          cluster.after(
                              duration, () -> clients.setMaintenance(instance, false, done))));
      case NODE_MAINTENANCE ->
          claim(
              host + " maintenance",
              done ->
                  clients.setMaintenance(
                      host,
                      true,
                      () ->
                          cluster.after(
                              duration, () -> clients.setMaintenance(host, false, done))));
      case AGENT_RESTARTS, AGENT_LEAVES ->
          claim(
              host + " agent",
              done ->
                  cluster.stop(
                      host,
                      fault == Fault.AGENT_LEAVES,
                      () -> end(duration, () -> cluster.start(host), done)));
      case GROUP_RESTARTS -> {
        Duration within = between(0, 5);
        (random.nextBoolean() ? cluster.hosts : groupWith(host))
            .forEach(each -> restartWithin(each, within, duration));
      }
      case RENAME -> rename(host, duration);
      case REPLACEMENT -> replace(host, duration);
      case AGENT_CRASHES ->
          claim(
              host + " agent",
              done -> {
                cluster.crash(host);
                end(duration, () -> cluster.start(host), done);
              });
      case AGENT_FLAPS ->
          claim(host + " agent", done -> crashLoop(host, random.nextInt(2, 5), done));
      case PAUSE ->
          claim(
              host + " agent",
              done -> {
                cluster.pause(host, pick(List.of(DiscoveryHost.State.values())), duration);
                cluster.after(duration, done);
              });
      case POWER_FAILS ->
          (random.nextBoolean() ? List.of(host) : groupWith(host))
              .forEach(each -> reboot(each, duration));
      case PARTITION ->
          claim("partition " + random.nextInt(2), done -> end(duration, partition(host), done));
      case UDP_BLOCKED ->
          cluster.blockUdp(random.nextBoolean() ? List.of(host) : cluster.hosts, cluster.hosts);
      case LINK_FLAPS -> claim("partition 0", done -> flapLink(host, random.nextInt(2, 6), done));
      case PACKET_LOSS ->
          claim(
              "loss",
              done -> {
                double before = host.loss;
                cluster.membershipFaults++;
                setLoss(host, 0.3);
                end(duration, () -> setLoss(host, before), done);
              });
      case STORE_STALLS -> stall(host, duration);
      case DISK_FULL ->
          claim(
              host + " store",
              done -> {
                cluster.setDiskFull(host, true, random.nextBoolean());
                end(duration, () -> cluster.setDiskFull(host, false, false), done);
              });
      case CLOCK_JUMPS ->
          claim(
              host + " clock",
              done -> {
                Duration error =
                    between(1, pick(List.of(5, 60, 3_600)))
                        .multipliedBy(random.nextBoolean() ? 1 : -1);
                shiftClock(host, error);
                end(duration, () -> shiftClock(host, error.negated()), done);
              });
    }
  }

  private void stall(DiscoveryHost host, Duration duration) {
    if (host.agent != null) {
      claim(
          host + " store",
          done -> {
            cluster.stallStore(host, duration, random.nextInt(4) == 0);
            cluster.after(duration, done);
          });
    }
  }

  private void flap(DiscoveryInstance instance, int times, Runnable done) {
    cluster.setState(instance, pickFailure());
    cluster.after(
        between(0.3, 2),
        () -> {
          cluster.setState(instance, State.HEALTHY);
          cluster.after(between(0.3, 2), times == 1 ? done : () -> flap(instance, times - 1, done));
        });
  }

  private void flapLink(DiscoveryHost host, int times, Runnable done) {
    var others = new ArrayList<>(cluster.hosts);
    others.remove(host);
    end(
        between(1, 5),
        cluster.cut(List.of(host), others, true, true),
        () ->
            cluster.after(
                between(1, 5), times == 1 ? done : () -> flapLink(host, times - 1, done)));
  }

  private void crashLoop(DiscoveryHost host, int times, Runnable done) {
    cluster.crash(host);
    cluster.after(
        between(0.3, 4),
        () -> {
          cluster.start(host);
          cluster.after(
              between(0.3, 4), times == 1 ? done : () -> crashLoop(host, times - 1, done));
        });
  }

  /// Stops or kills an agent, and starts it after up to `duration`, so that a group returns in any order.
  private void restartWithin(DiscoveryHost host, Duration within, Duration duration) {
    claim(
        host + " agent",
        done -> {
          Runnable start =
              () -> end(randomPartOf(duration).plusMillis(300), () -> cluster.start(host), done);
          cluster.after(
              randomPartOf(within),
              () -> {
                if (random.nextBoolean()) {
                  cluster.stop(host, false, start);
                } else {
                  cluster.crash(host);
                  start.run();
                }
              });
        });
  }

  /// With a new actor too, such a node is like a clone with its own name, which must not delete those rows.
  private static boolean mayStoreFormerName(DiscoveryHost host) {
    return !host.formerNames.isEmpty()
        && (host.agent == null
            || host.machine.store.query("SELECT name FROM discovery_nodes").stream()
                .anyMatch(row -> host.formerNames.contains(row.getFirst())));
  }

  /// The kernel may return long before the agent. One of the host's instances follows later still.
  private void reboot(DiscoveryHost host, Duration duration) {
    claim(
        host + " agent",
        done -> {
          Duration withoutAgent = random.nextInt(3) == 0 ? between(1, 30) : Duration.ZERO;
          boolean isRenaming = mayStoreFormerName(host);
          cluster.powerOff(host);
          if (random.nextInt(3) == 0 && !isRenaming) {
            cluster.endActor(host);
          }
          cluster.after(duration, () -> cluster.powerOn(host));
          end(duration.plus(withoutAgent), () -> cluster.start(host), done);
          if (host.hasDiscovery) {
            startLate(pickInstance(host), duration.plus(withoutAgent).plus(between(1, 15)));
          }
        });
  }

  private void startLate(DiscoveryInstance instance, Duration delay) {
    claim(
        instance,
        started -> {
          cluster.setState(instance, State.DEAD);
          instance.hasEndedWithItsHost = true;
          end(delay, () -> cluster.setState(instance, State.HEALTHY), started);
        });
  }

  private void rename(DiscoveryHost host, Duration duration) {
    claimWhole(
        host,
        done ->
            cluster.stop(
                host,
                false,
                () -> {
                  cluster.rename(host);
                  cluster.after(duration, () -> startAndRegister(host, done));
                }));
  }

  /// What only the old disk has would be lost, so this needs a moment at which all hosts have the same rows.
  private void replace(DiscoveryHost host, Duration duration) {
    if (cluster.hosts.stream().allMatch(each -> each.agent != null && cluster.isStoreWorking(each))
        && cluster.hosts.stream().map(each -> each.machine.store.digest()).distinct().count() == 1
        && cluster.hosts.stream().allMatch(each -> each.replacements == 0)
        && !mayStoreFormerName(host)) {
      claimWhole(
          host,
          done -> {
            cluster.powerOff(host);
            cluster.replace(host);
            cluster.after(duration, () -> startAndRegister(host, done));
          });
    }
  }

  /// Starts an agent, whose clients then register their instances and write their rows again.
  private void startAndRegister(DiscoveryHost host, Runnable done) {
    cluster.start(host);
    Runnable next = done;
    for (DiscoveryInstance each : cluster.instances) {
      if (each.host == host && each.isRegistered && !each.isInFile) {
        Runnable rest = next;
        each.isPending = true;
        next = () -> clients.register(each, null, rest);
      }
    }
    next.run();
  }

  /// Begins a fault unless another has the agent of the host, its maintenance or one of its instances.
  private void claimWhole(DiscoveryHost host, Consumer<Runnable> fault) {
    var subjects = new ArrayList<>(List.of(host + " agent", host + " maintenance"));
    IntStream.range(0, instancesPerHost).forEach(i -> subjects.add(host + " app" + i));
    if (Collections.disjoint(claims, subjects)) {
      claims.addAll(subjects);
      fault.accept(() -> subjects.forEach(claims::remove));
    }
  }

  /// Registers the ID at another address. The old application dies first, or keeps running.
  private void move(DiscoveryInstance old, Runnable done) {
    if (random.nextInt(3) > 0) {
      cluster.setState(old, State.DEAD);
    }
    cluster.after(
        between(0, 8),
        () -> {
          stallSomeStore();
          clients.register(successorOf(old), old, done);
        });
  }

  private void deregister(DiscoveryInstance instance, Duration duration, Runnable done) {
    stallSomeStore();
    DiscoveryHost via =
        random.nextBoolean() || instance.kind == Kind.ROW
            ? instance.host
            : pick(cluster.hosts.stream().filter(each -> each.hasDiscovery).toList());
    boolean returnsUnchanged = random.nextInt(3) == 0;
    clients.deregister(
        instance,
        via,
        () -> {
          if (!returnsUnchanged && random.nextBoolean()) {
            cluster.setState(instance, State.DEAD);
          }
          cluster.after(
              duration,
              () ->
                  clients.register(
                      returnsUnchanged ? instance : successorOf(instance), null, done));
        });
  }

  /// Changes of registrations are most at risk while their rows are late.
  private void stallSomeStore() {
    if (random.nextBoolean()) {
      stall(random.nextBoolean() ? victim : pick(cluster.hosts), between(3, 30).plus(extension));
    }
  }

  /// Starts an application for the same ID, if possible at an address that another ID has given up.
  private DiscoveryInstance successorOf(DiscoveryInstance old) {
    for (DiscoveryInstance each : cluster.instances) {
      if (each.host == old.host
          && each.state == State.DEAD
          && !each.isRegistered
          && !each.isPending
          && each.address.equals(old.host.address)
          && cluster.instances.stream()
                  .filter(other -> other.endpoint().equals(each.endpoint()))
                  .count()
              == 1
          && !each.id.equals(old.id)) {
        cluster.setState(each, State.REPLACED);
        return cluster.add(
            new DiscoveryInstance(
                old.host, old.service, old.id, old.kind, each.address, each.port, old.period));
      }
    }
    return create(old.host, old.service, old.id, old.kind);
  }

  /// Cuts a host or a group off from all others or from some, in one direction or both.
  private Runnable partition(DiscoveryHost host) {
    List<DiscoveryHost> inside = random.nextBoolean() ? List.of(host) : groupWith(host);
    var outside = new ArrayList<>(cluster.hosts);
    outside.removeAll(inside);
    if (random.nextInt(3) == 0) {
      Collections.shuffle(outside, random);
      outside.subList(random.nextInt(outside.size()) + 1, outside.size()).clear();
    }
    boolean isTwoWay = random.nextInt(3) > 0;
    return random.nextBoolean()
        ? cluster.cut(inside, outside, isTwoWay, random.nextBoolean())
        : cluster.cut(outside, inside, isTwoWay, random.nextBoolean());
  }

  private void setFirewalled(DiscoveryInstance instance, boolean isFirewalled) {
    instance.isFirewalled = isFirewalled;
    cluster.note(
        instance,
        instance + (isFirewalled ? " is behind a firewall" : " is no longer behind a firewall"));
  }

  private void setLoss(DiscoveryHost host, double loss) {
    host.loss = loss;
    cluster.note(null, host + " loses " + Math.round(loss * 100) + " % of its packets");
  }

  private void shiftClock(DiscoveryHost host, Duration by) {
    host.machine.shiftClock(by);
    host.hasClockJumped = true;
    cluster.note(null, host + " shifts its clock by " + by);
  }

  private void end(Duration after, Runnable undo, Runnable done) {
    cluster.after(
        after,
        () -> {
          undo.run();
          done.run();
        });
  }

  private void claimRegistration(DiscoveryInstance instance, Consumer<Runnable> fault) {
    if (!instance.isInFile) {
      claim(instance, fault);
    }
  }

  private void claim(DiscoveryInstance instance, Consumer<Runnable> fault) {
    claim(instance.host + " " + instance.id, fault);
  }

  /// Begins a fault unless another has the subject. The fault gets the action that releases it.
  private void claim(String subject, Consumer<Runnable> fault) {
    if (claims.add(subject)) {
      fault.accept(() -> claims.remove(subject));
    }
  }

  /// Returns the latest instance with a random one of the host's IDs.
  private DiscoveryInstance pickInstance(DiscoveryHost host) {
    String id = "app" + random.nextInt(instancesPerHost);
    return cluster.instances.reversed().stream()
        .filter(each -> each.host == host && each.id.equals(id))
        .findFirst()
        .orElseThrow();
  }

  private State pickFailure() {
    return pick(List.of(State.FAILING, State.HUNG, State.DEAD, State.REPLACED));
  }

  /// Returns a host and some others, but not all.
  private List<DiscoveryHost> groupWith(DiscoveryHost host) {
    var others = new ArrayList<>(cluster.hosts);
    others.remove(host);
    Collections.shuffle(others, random);
    others.addFirst(host);
    return others.subList(0, random.nextInt(1, others.size()));
  }

  private Duration between(double minSeconds, double maxSeconds) {
    return Duration.ofMillis((long) (1_000 * random.nextDouble(minSeconds, maxSeconds)));
  }

  private Duration randomPartOf(Duration duration) {
    return Duration.ofMillis(random.nextLong(duration.toMillis() + 1));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
