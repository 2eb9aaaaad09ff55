package dev.verdigris.sim.system;

import dev.verdigris.sim.Endpoint;
import dev.verdigris.sim.SystemCluster;
import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.network.Bandwidth;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Chooses the details of the faults that lose no data.
final class Faults {
  private static final List<Fault> OF_LINKS =
      List.of(
          Fault.LOSS,
          Fault.DELAY,
          Fault.DUPLICATION,
          Fault.REORDERING,
          Fault.ONE_WAY_CUT,
          Fault.CLOGGED_LINKS);

  private static final List<Duration> CLOCK_ERRORS =
      List.of(
          Duration.ofMillis(140), Duration.ofSeconds(5), Duration.ofDays(1), Duration.ofDays(60));

  /// A little more than the retention.
  private static final int RETENTION_HOURS = (int) SystemCluster.RETENTION.plusDays(1).toHours();

  private static final Duration COLLECTION_TIME = Duration.ofSeconds(12);

  private final Clients clients;
  private final SystemCluster cluster;
  private final Journal journal;

  Faults(Clients clients) {
    this.clients = clients;
    cluster = clients.cluster;
    journal = clients.journal;
  }

  static Duration shortDuration(RandomGenerator random) {
    return Duration.ofMillis(random.nextInt(500, 15_000));
  }

  /// One fault in three has no time limit.
  private static @Nullable Duration anyDuration(RandomGenerator random) {
    return random.nextInt(3) == 0 ? null : shortDuration(random);
  }

  static String describe(@Nullable Duration duration) {
    return duration == null ? "an unlimited time" : duration.toMillis() + " ms";
  }

  void crash(Endpoint node, RandomGenerator random) {
    Duration downtime = anyDuration(random);
    journal.add(node + " crashes for " + describe(downtime));
    cluster.crash(node.host());
    cluster.faults().startAfter(node.host(), downtime);
  }

  void crashMany(RandomGenerator random) {
    cluster.nodes().stream()
        .filter(_ -> random.nextInt(4) > 0)
        .forEach(node -> crash(node, random));
  }

  void isolate(int host, RandomGenerator random) {
    partition(List.of(host), random);
  }

  void partition(RandomGenerator random) {
    partition(cluster.hosts().stream().filter(_ -> random.nextBoolean()).toList(), random);
  }

  private void partition(List<Integer> group, RandomGenerator random) {
    Duration duration = anyDuration(random);
    journal.add("the hosts " + group + " are isolated for " + describe(duration));
    cluster.faults().partition(group::contains, duration);
  }

  void degradeLinks(RandomGenerator random) {
    if (random.nextInt(3) > 0) {
      inject(Choices.anyOf(OF_LINKS, random), random);
      return;
    }
    // The rows of a seed are so few that only such rates fill a link.
    var bandwidth =
        new Bandwidth(2_000L << random.nextInt(7), Duration.ofMillis(random.nextInt(400)));
    Duration duration = shortDuration(random).plusSeconds(5);
    journal.add(
        "hosts send at most " + bandwidth.bitsPerSecond() + " bit/s for " + describe(duration));
    cluster.faults().limitBandwidth(bandwidth, duration);
  }

  void degradeDisk(int host, RandomGenerator random) {
    if (random.nextInt(3) > 0) {
      inject(random.nextBoolean() ? Fault.SLOW_DISK : Fault.FAILED_APPLY, random);
    } else {
      Duration duration = shortDuration(random);
      journal.add("host " + host + " parks versions for " + describe(duration));
      cluster.faults().rejectChanges(host, duration);
    }
  }

  private void inject(Fault fault, RandomGenerator random) {
    Duration duration = shortDuration(random).plusSeconds(5);
    journal.add("the fault " + fault + " begins for " + describe(duration));
    cluster.faults().inject(fault, duration, random.nextLong());
  }

  void interruptSyncs(RandomGenerator random) {
    Duration duration = shortDuration(random).plusSeconds(5);
    journal.add("broadcasts are lost and syncs are interrupted for " + describe(duration));
    cluster.faults().interruptSyncs(duration, random.nextLong());
  }

  void shiftClock(int host, RandomGenerator random) {
    Duration error =
        Choices.anyOf(CLOCK_ERRORS, random).multipliedBy(random.nextBoolean() ? 1 : -1);
    journal.add("the clock of host " + host + " jumps by " + error);
    cluster.faults().shiftClock(host, error);
    if (error.abs().toDays() > 0 && cluster.collectsTombstones()) {
      clients.discarded.onRetentionPassed();
    }
  }

  void skipTime(RandomGenerator random) {
    int hours =
        Choices.anyOf(
            List.of(1, 30, RETENTION_HOURS, RETENTION_HOURS, random.nextInt(365 * 24)), random);
    skip(hours);
  }

  /// Crashes or isolates a host without a time limit. `writes` runs before and after the retention has passed, and
  /// the other nodes get the time to collect tombstones.
  void beginAbsence(int host, Runnable writes, RandomGenerator random) {
    if (random.nextBoolean()) {
      journal.add("host " + host + " is down for an unlimited time");
      cluster.crash(host);
      cluster.faults().startAfter(host, null);
    } else {
      journal.add("host " + host + " is isolated for an unlimited time");
      cluster.faults().partition(each -> each == host, null);
    }
    for (int round = random.nextInt(2, 4); round > 0; round--) {
      writes.run();
      cluster.run(Duration.ofSeconds(2));
      skip(RETENTION_HOURS);
      cluster.run(COLLECTION_TIME);
    }
  }

  private void skip(int hours) {
    clients.pollDiscardedWrites(); // The entries expire after 30 days.
    journal.add(hours + " hours pass");
    cluster.skip(Duration.ofHours(hours));
    clients.discarded.onRetentionPassed();
  }

  void endUnlimited() {
    journal.add("the faults without a time limit end");
    cluster.faults().endUnlimited();
  }
}
