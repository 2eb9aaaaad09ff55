package dev.verdigris.sim.fault;

import dev.verdigris.sim.network.NetworkConditions;
import dev.verdigris.sim.network.SimNetwork;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/// Injects faults until a deadline, by which all of them have been reverted. Clock offsets remain,
/// because the protocols never assume synchronized clocks.
public class FaultInjector {
  private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(8);
  private static final Duration FAULT_DURATION_MIN = Duration.ofMillis(500);
  private static final Duration FAULT_DURATION_MAX = Duration.ofSeconds(12);
  private static final Duration CLOG_MAX = Duration.ofSeconds(8);
  private static final double LOSS_MAX = 0.3;
  private static final double DUPLICATION_MAX = 0.3;
  private static final double REORDERING_MAX = 0.5;
  private static final double FAILED_MAX = 0.5;
  private static final Duration DELAY_MAX = Duration.ofMillis(700);
  private static final Duration SLOW_MAX = Duration.ofMillis(400);
  private static final Duration SKEW_MAX = Duration.ofMillis(140);
  private static final Duration JUMP_MAX = Duration.ofSeconds(5);

  final Schedule schedule;
  private final SimNetwork network;
  private final FaultyHosts hosts;
  final long endNanos;

  public FaultInjector(
      Schedule schedule, SimNetwork network, FaultyHosts hosts, Duration duration) {
    this.schedule = schedule;
    this.network = network;
    this.hosts = hosts;
    endNanos = schedule.elapsedNanos() + duration.toNanos();
  }

  public void begin(Fault fault, SeededRandom seededRandom) {
    RandomGenerator random = seededRandom.stream(fault.name());
    switch (fault) {
      case LOSS -> degradeNetwork(random, LOSS_MAX, (now, share) -> now.withLoss(share));
      case DUPLICATION ->
          degradeNetwork(random, DUPLICATION_MAX, (now, share) -> now.withDuplication(share));
      case REORDERING ->
          degradeNetwork(random, REORDERING_MAX, (now, share) -> now.withReordering(share));
      case DELAY -> repeat(random, () -> slowLinks(random));
      case PARTITION -> repeat(random, () -> partition(random));
      case ONE_WAY_CUT -> repeat(random, () -> oneWayCut(random));
      case CLOGGED_LINKS -> repeat(random, () -> clog(random));
      case CRASH -> repeat(random, () -> crash(random, faultDuration(random)));
      case MASS_CRASH -> schedule.at(between(random), () -> massCrash(random));
      case ABSENCE -> crash(random, endNanos - schedule.elapsedNanos());
      case SLOW_DISK -> repeat(random, () -> slowDisk(random));
      case FAILED_APPLY -> repeat(random, () -> failedApplies(random));
      case POWER_LOSS,
          ALTERED_ROWS,
          POISONED_CHANGE,
          SCHEMA_CHANGE,
          RESTORED_DISK,
          CLONED_HOST,
          RESUMED_SNAPSHOT ->
          throw new IllegalArgumentException(fault + " needs hosts with databases");
      case CLOCK_SKEW -> skewClocks(random);
      case CLOCK_JUMP ->
          repeat(
              random,
              () ->
                  hosts.shiftClock(
                      anyHost(random), SeededRandom.between(JUMP_MAX.negated(), JUMP_MAX, random)));
    }
  }

  private interface Change {
    NetworkConditions of(NetworkConditions now, double share);
  }

  /// Degrades one network property until the deadline.
  private void degradeNetwork(RandomGenerator random, double shareMax, Change change) {
    double share = random.nextDouble(shareMax);
    updateConditions(now -> change.of(now, share));
    schedule.at(endNanos, () -> updateConditions(now -> change.of(now, 0)));
  }

  private void updateConditions(UnaryOperator<NetworkConditions> change) {
    network.setConditions(change.apply(network.conditions()));
  }

  /// Repeats a fault at random intervals until the deadline.
  void repeat(RandomGenerator random, Runnable fault) {
    long at =
        schedule.elapsedNanos() + SeededRandom.between(PAUSE_MIN, PAUSE_MAX, random).toNanos();
    if (at < endNanos) {
      schedule.at(
          at,
          () -> {
            fault.run();
            repeat(random, fault);
          });
    }
  }

  /// Returns a random fault duration in nanoseconds.
  long faultDuration(RandomGenerator random) {
    return SeededRandom.between(FAULT_DURATION_MIN, FAULT_DURATION_MAX, random).toNanos();
  }

  /// Returns a random moment between now and the deadline.
  long between(RandomGenerator random) {
    return random.nextLong(schedule.elapsedNanos(), endNanos);
  }

  void undoAfter(long nanos, Runnable undo) {
    long now = schedule.elapsedNanos(); // after the deadline if time was skipped
    schedule.at(Math.max(now, Math.min(now + nanos, endNanos)), undo);
  }

  int anyHost(RandomGenerator random) {
    return random.nextInt(hosts.count());
  }

  private void slowLinks(RandomGenerator random) {
    Duration delay = SeededRandom.between(Duration.ofMillis(50), DELAY_MAX, random);
    updateConditions(now -> now.withDelay(delay));
    undoAfter(faultDuration(random), () -> updateConditions(now -> now.withDelay(Duration.ZERO)));
  }

  private void partition(RandomGenerator random) {
    var left = new boolean[hosts.count()];
    for (int host = 0; host < left.length; host++) {
      left[host] = random.nextBoolean();
    }
    var links = new ArrayList<int[]>();
    for (int a = 0; a < left.length; a++) {
      for (int b = 0; b < left.length; b++) {
        if (left[a] != left[b]) {
          links.add(new int[] {a, b});
        }
      }
    }
    cut(links, faultDuration(random));
  }

  private void oneWayCut(RandomGenerator random) {
    int host = anyHost(random);
    boolean inbound = random.nextBoolean();
    var links = new ArrayList<int[]>();
    for (int other = 0; other < hosts.count(); other++) {
      if (other != host && random.nextInt(4) != 0) {
        links.add(inbound ? new int[] {other, host} : new int[] {host, other});
      }
    }
    cut(links, faultDuration(random));
  }

  void cut(List<int[]> links, long nanos) {
    links.forEach(link -> network.cut(link[0], link[1]));
    undoAfter(nanos, () -> links.forEach(link -> network.restore(link[0], link[1])));
  }

  /// Stalls a host's links for less than the idle timeout, so that connections survive.
  private void clog(RandomGenerator random) {
    int host = anyHost(random);
    boolean inbound = random.nextBoolean();
    long nanos = Math.min(faultDuration(random), CLOG_MAX.toNanos());
    for (int other = 0; other < hosts.count(); other++) {
      if (other != host) {
        int from = inbound ? other : host;
        int to = inbound ? host : other;
        network.clog(from, to);
        undoAfter(nanos, () -> network.unclog(from, to));
      }
    }
  }

  private void massCrash(RandomGenerator random) {
    int share = 2 + random.nextInt(4);
    var crashed = new ArrayList<Integer>();
    for (int host = 0; host < hosts.count(); host++) {
      if (random.nextInt(share) == 0 && hosts.isUp(host)) {
        hosts.crash(host);
        crashed.add(host);
      }
    }
    undoAfter(faultDuration(random), () -> crashed.forEach(hosts::restart));
  }

  private void crash(RandomGenerator random, long nanos) {
    int host = anyHost(random);
    if (hosts.isUp(host)) {
      hosts.crash(host);
      undoAfter(nanos, () -> hosts.restart(host));
    }
  }

  private void slowDisk(RandomGenerator random) {
    int host = anyHost(random);
    hosts.slowDisk(host, SeededRandom.between(Duration.ofMillis(5), SLOW_MAX, random));
    undoAfter(faultDuration(random), () -> hosts.slowDisk(host, Duration.ZERO));
  }

  private void failedApplies(RandomGenerator random) {
    int host = anyHost(random);
    hosts.failApplies(host, random.nextDouble(FAILED_MAX));
    undoAfter(faultDuration(random), () -> hosts.failApplies(host, 0));
  }

  private void skewClocks(RandomGenerator random) {
    for (int host = 0; host < hosts.count(); host++) {
      hosts.shiftClock(host, SeededRandom.between(SKEW_MAX.negated(), SKEW_MAX, random));
    }
  }
}
