package dev.verdigris.sim.fault;

import dev.verdigris.sim.network.SimNetwork;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/// Also injects the faults that [need databases][Fault#needsRows].
public final class StoreFaultInjector extends FaultInjector {
  private static final Duration RESTORE_RETRY_DELAY = Duration.ofMillis(200);

  private final FaultyStores hosts;

  public StoreFaultInjector(
      Schedule schedule, SimNetwork network, FaultyStores hosts, Duration duration) {
    super(schedule, network, hosts, duration);
    this.hosts = hosts;
  }

  @Override
  public void begin(Fault fault, SeededRandom seededRandom) {
    RandomGenerator random = seededRandom.stream(fault.name());
    switch (fault) {
      case POWER_LOSS -> repeat(random, () -> losePower(random));
      case ALTERED_ROWS -> {} // the cluster injects it once it has converged
      case POISONED_CHANGE -> repeat(random, () -> rejectChanges(random));
      case SCHEMA_CHANGE -> {
        for (int host = 0; host < hosts.count(); host++) {
          int changing = host;
          schedule.at(between(random), () -> hosts.changeSchema(changing));
        }
      }
      case RESTORED_DISK -> schedule.at(early(random), () -> copy(hosts::copyDisk, random, false));
      case CLONED_HOST -> schedule.at(early(random), () -> copy(hosts::copyDisk, random, true));
      case RESUMED_SNAPSHOT ->
          schedule.at(
              early(random),
              () ->
                  copy(
                      host -> hosts.copyMemory(host, Duration.ZERO), random, random.nextBoolean()));
      default -> super.begin(fault, seededRandom);
    }
  }

  private void losePower(RandomGenerator random) {
    int host = anyHost(random);
    if (hosts.isUp(host)) {
      hosts.losePower(host);
      undoAfter(faultDuration(random), () -> hosts.restart(host));
    }
  }

  /// Returns a random moment in the first quarter of the remaining time.
  private long early(RandomGenerator random) {
    long now = schedule.elapsedNanos();
    return now + (between(random) - now) / 4;
  }

  /// Copies a host, and later starts the same host or another one on the copy.
  private void copy(
      IntFunction<FaultyStores.DiskImage> images, RandomGenerator random, boolean clones) {
    int source = anyHost(random);
    FaultyStores.DiskImage image = images.apply(source);
    schedule.at(
        (early(random) + between(random)) / 2,
        () -> restoreWhenPossible(image, () -> clones ? anyHost(random) : source, random));
  }

  /// Half of the restored hosts are isolated for a while, so that they write before they can know.
  private void restoreWhenPossible(
      FaultyStores.DiskImage image, IntSupplier target, RandomGenerator random) {
    int host = target.getAsInt();
    if (!image.restoreTo(host)) {
      long retryAt = schedule.elapsedNanos() + RESTORE_RETRY_DELAY.toNanos();
      if (retryAt < endNanos) {
        schedule.at(retryAt, () -> restoreWhenPossible(image, target, random));
      }
    } else if (random.nextBoolean()) {
      var links = new ArrayList<int[]>();
      for (int other = 0; other < hosts.count(); other++) {
        if (other != host) {
          links.add(new int[] {host, other});
          links.add(new int[] {other, host});
        }
      }
      cut(links, faultDuration(random));
    }
  }

  private void rejectChanges(RandomGenerator random) {
    int host = anyHost(random);
    hosts.rejectChanges(host, true);
    undoAfter(faultDuration(random), () -> hosts.rejectChanges(host, false));
  }
}
