package dev.verdigris.sim;

import dev.verdigris.sim.baseline.BaselineHarness;
import dev.verdigris.sim.baseline.BaselineProtocol;
import dev.verdigris.sim.network.NetworkConditions;
import dev.verdigris.sim.network.SimNetwork;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.sim.stats.Deliveries;
import dev.verdigris.sim.stats.MembershipStats;
import dev.verdigris.sim.stats.QueueLengths;
import dev.verdigris.sim.stats.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Runs a broadcast model with the same latency map, load and packet loss that [Fleet] uses for
/// production nodes. Packet loss and crashes are the only supported faults.
final class BaselineFleet {
  private static final Duration POLL = Duration.ofMillis(100);

  /// The time to keep running after delivery, because relaying continues. With 10,000 nodes, the
  /// gossip model sends its last round 12 s after its first.
  private static final Duration TRAILING_RUN_TIME = Duration.ofSeconds(12);

  private final FleetConfig config;
  private final long seed;
  private final SeededRandom seededRandom;
  private final Schedule schedule = new Schedule();
  private final Deliveries deliveries;
  private final Traffic traffic = new Traffic();
  private final BaselineProtocol baseline;
  private final BitSet crashed = new BitSet();
  private long events;

  BaselineFleet(
      FleetConfig config, long seed, Function<BaselineHarness, BaselineProtocol> protocol) {
    this.config = config;
    this.seed = seed;
    seededRandom = new SeededRandom(seed);
    var network =
        new SimNetwork(
            config.map().latencyModel(config.nodes(), seededRandom),
            schedule,
            seededRandom.of("network"));
    network.setConditions(NetworkConditions.PERFECT.withLoss(config.faultConfig().loss()));
    deliveries = new Deliveries(config.load().messages(), config.nodes());
    baseline =
        protocol.apply(
            new BaselineHarness(
                schedule, network, deliveries, traffic, seededRandom.stream("rival")));
  }

  FleetReport run() {
    long startNanos = Fleet.cpuNanos();
    FleetConfig.Load load = config.load();
    write(load.warmUp(), load.warmUpMessages(), load.messages());
    run(load.warmUp());
    Map<Traffic.Kind, Traffic.Amount> before = traffic.amounts();
    long start = schedule.elapsedNanos();
    schedule.after(load.workloadDuration().dividedBy(3), this::crash);
    write(load.workloadDuration(), load.messages(), 0);
    run(load.workloadDuration());
    drain();
    run(TRAILING_RUN_TIME);
    return new FleetReport(
        config,
        seed,
        deliveries.perNode(this::isLive),
        deliveries.allNodes(this::isLive),
        deliveries.share(this::isLive),
        deliveries.extraCopies(),
        deliveries.sendsPerDelivery(),
        deliveries.longHaulShare(),
        Traffic.since(before, traffic.amounts()),
        Duration.ofNanos(schedule.elapsedNanos() - start),
        new MembershipStats().report(),
        QueueLengths.EMPTY,
        null,
        schedule.elapsed(),
        Duration.ofNanos(Fleet.cpuNanos() - startNanos),
        events);
  }

  private boolean isLive(int node) {
    return !crashed.get(node);
  }

  private void write(Duration time, int count, int firstMessage) {
    List<Integer> writerOrder = shuffled("turns " + firstMessage);
    for (int i = 0; i < count; i++) {
      int node = writerOrder.get(i % writerOrder.size());
      int message = firstMessage + i;
      schedule.after(
          Duration.ofNanos(time.toNanos() * i / count),
          () -> {
            if (!crashed.get(node)) {
              baseline.originate(node, message);
            }
          });
    }
  }

  private List<Integer> shuffled(String purpose) {
    var nodes = new ArrayList<>(IntStream.range(0, config.nodes()).boxed().toList());
    Collections.shuffle(nodes, Random.from(seededRandom.stream(purpose)));
    return nodes;
  }

  private void crash() {
    int count = (int) Math.round(config.faultConfig().crashed() * config.nodes());
    for (int node : shuffled("crashes").subList(0, count)) {
      crashed.set(node);
      baseline.crash(node);
    }
  }

  private void run(Duration duration) {
    long end = schedule.elapsedNanos() + duration.toNanos();
    while (schedule.step(end)) {
      events++;
    }
  }

  private void drain() {
    long end = schedule.elapsedNanos() + config.load().drainTimeout().toNanos();
    int message = 0;
    while (message < deliveries.messages() && schedule.elapsedNanos() < end) {
      if (deliveries.missing(message, this::isLive) == 0) {
        message++;
      } else {
        run(POLL);
      }
    }
  }
}
