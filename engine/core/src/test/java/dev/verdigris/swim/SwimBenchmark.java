package dev.verdigris.swim;

import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Event.DownReason;
import dev.verdigris.protocol.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Measures SWIM's crash detection time, false positive rate and traffic.
final class SwimBenchmark {
  private static final Duration PLANE = Duration.ofMillis(110);

  /// The longest pause of a starved node, after which it runs for up to 100 ms.
  static final Duration STOP_MAX = Duration.ofSeconds(3);

  private static final Duration WARM_UP = Duration.ofSeconds(5);

  /// The time until all zone assignments have spread. It is several minutes on the plane, where
  /// zones form chains.
  private static final Duration ZONE_CONVERGENCE_TIME = Duration.ofMinutes(3);

  private SwimBenchmark() {}

  /// The times from each crash until the other nodes marked the crashed node as down.
  ///
  /// @param missed the pairs of crash and observer in which the crash was not detected
  record Detection(List<Duration> firsts, List<Duration> all, int missed) {
    static Duration percentile(List<Duration> times, double percent) {
      Duration[] sorted = times.toArray(Duration[]::new);
      Arrays.sort(sorted);
      return sorted[
          (int)
              Math.min(
                  sorted.length - 1L, Math.round(Math.ceil(sorted.length * percent / 100)) - 1)];
    }

    @Override
    public String toString() {
      return "first detection p50 %d p99 %d ms, all detections p50 %d p99 %d max %d ms, missed %d"
          .formatted(
              percentile(firsts, 50).toMillis(),
              percentile(firsts, 99).toMillis(),
              percentile(all, 50).toMillis(),
              percentile(all, 99).toMillis(),
              percentile(all, 100).toMillis(),
              missed);
    }
  }

  static Detection detection(SwimConfig config, int size, int crashes, double loss, long seed) {
    var cluster = new SwimCluster(size, seed, config);
    cluster.planeSide = PLANE;
    cluster.loss = loss;
    cluster.startAllKnowingEachOther();
    cluster.run(WARM_UP);
    var crashedAt = new HashMap<Integer, Duration>();
    var firsts = new HashMap<Integer, Duration>();
    var all = new ArrayList<Duration>();
    cluster.listener =
        seen -> {
          if (seen.event() instanceof Event.MemberDown(var member, _)) {
            int index = SwimCluster.indexOf(member.actor());
            Duration crashed = crashedAt.get(index);
            if (crashed != null) {
              firsts.putIfAbsent(index, seen.when().minus(crashed));
              all.add(seen.when().minus(crashed));
            }
          }
        };
    for (int i = 0; i < crashes; i++) {
      crashedAt.put(i, cluster.time());
      cluster.crash(i);
      cluster.run(Duration.ofMillis(700));
    }
    cluster.run(Duration.ofSeconds(12));
    // Nodes that crashed later may or may not have detected the earlier crashes.
    int expected = crashes * (size - crashes);
    return new Detection(new ArrayList<>(firsts.values()), all, Math.max(0, expected - all.size()));
  }

  /// @param healthy times that a healthy node was declared down
  /// @param starved times that a node starved of CPU was declared down
  /// @param markedDown times that any node marked a running node as down, on its own or from gossip
  record FalsePositives(long healthy, long starved, long markedDown, long suspicions) {}

  static FalsePositives falsePositives(
      SwimConfig config,
      int size,
      double loss,
      double starvedShare,
      Duration stopMax,
      Duration time,
      long seed) {
    var cluster = new SwimCluster(size, seed, config);
    cluster.planeSide = PLANE;
    cluster.loss = loss;
    cluster.startAllKnowingEachOther();
    cluster.run(WARM_UP);
    int starvedBelow = (int) (size * starvedShare);
    Map<String, Long> counts = new HashMap<>();
    cluster.listener =
        seen -> {
          switch (seen.event()) {
            case Event.MemberDown(var member, var reason) -> {
              counts.merge("markedDown", 1L, Long::sum);
              if (reason == DownReason.UNRESPONSIVE) {
                boolean starved = SwimCluster.indexOf(member.actor()) < starvedBelow;
                counts.merge(starved ? "starved" : "healthy", 1L, Long::sum);
              }
            }
            case Event.MemberSuspected _ -> counts.merge("suspicions", 1L, Long::sum);
            default -> {}
          }
        };
    for (int i = 0; i < starvedBelow; i++) {
      cluster.starve(i, Duration.ofMillis(100), stopMax);
    }
    cluster.run(time);
    return new FalsePositives(
        counts.getOrDefault("healthy", 0L),
        counts.getOrDefault("starved", 0L),
        counts.getOrDefault("markedDown", 0L),
        counts.getOrDefault("suspicions", 0L));
  }

  /// @param elapsed the time from the end of the partition until every node had all others as peers
  ///     and kept them
  /// @param ownSideDowns times that a node marked a member of its own side as down
  /// @param suspected the pairs of node and suspected member 5 s after the partition
  /// @param peakPackets the packets per node in the busiest second after the partition
  record Healing(Duration elapsed, long ownSideDowns, long suspected, long peakPackets) {}

  /// Separates the first `minority` hosts from the others, and then observes the cluster for 12 s,
  /// which exceeds the longest suspicion timeout.
  static Healing healing(int size, int minority, Duration partition, double loss, long seed) {
    var cluster = new SwimCluster(size, seed);
    var ownSideDowns = new long[1];
    cluster.planeSide = PLANE;
    cluster.loss = loss;
    cluster.listener =
        seen -> {
          if (seen.event() instanceof Event.MemberDown(var member, _)
              && seen.at() < minority == SwimCluster.indexOf(member.actor()) < minority) {
            ownSideDowns[0]++;
          }
        };
    cluster.startAllKnowingEachOther();
    cluster.run(Duration.ofSeconds(2));
    cluster.reachable = (from, to) -> from < minority == to < minority;
    cluster.run(partition);
    cluster.reachable = (_, _) -> true;
    Duration step = Duration.ofMillis(100);
    Duration elapsed = Duration.ZERO;
    long suspected = 0;
    long peakPackets = 0;
    long packetsBefore = cluster.packets;
    for (int steps = 1; steps <= 120; steps++) {
      if (cluster.hosts().stream().anyMatch(host -> host.swim().peerCount() < size - 1)) {
        elapsed = step.multipliedBy(steps);
      }
      cluster.run(step);
      if (steps % 10 == 0) {
        peakPackets = Math.max(peakPackets, (cluster.packets - packetsBefore) / size);
        packetsBefore = cluster.packets;
      }
      if (steps == 50) {
        suspected =
            cluster.hosts().stream()
                .flatMap(host -> host.swim().peers().stream())
                .filter(Peer::suspected)
                .count();
      }
    }
    return new Healing(elapsed, ownSideDowns[0], suspected, peakPackets);
  }

  /// Crashes the first `crashes` hosts, one per `interval`, and returns the time from each crash
  /// until each survivor suspected that host.
  static List<Duration> firstSuspicions(int size, int crashes, Duration interval, long seed) {
    var cluster = new SwimCluster(size, seed);
    cluster.latencyMax = Duration.ofMillis(2);
    cluster.startAllKnowingEachOther();
    cluster.run(WARM_UP);
    for (int i = 0; i < crashes; i++) {
      cluster.crash(i);
      cluster.run(interval);
    }
    cluster.run(Duration.ofSeconds(30));
    var delays = new LinkedHashMap<List<Integer>, Duration>();
    for (SwimCluster.ObservedEvent seen : cluster.events) {
      if (seen.at() >= crashes && seen.event() instanceof Event.MemberSuspected(var member, _)) {
        int index = SwimCluster.indexOf(member.actor());
        delays.putIfAbsent(
            List.of(seen.at(), index),
            seen.when().minus(WARM_UP).minus(interval.multipliedBy(index)));
      }
    }
    return List.copyOf(delays.values());
  }

  /// The bytes and packets sent per node per second, including datagram headers.
  record Traffic(double bytes, double packets) {}

  static Traffic steadyTraffic(int size, long seed) {
    var cluster = new SwimCluster(size, seed);
    cluster.planeSide = PLANE;
    cluster.startAllKnowingEachOther();
    cluster.run(ZONE_CONVERGENCE_TIME);
    return traffic(cluster, size, Duration.ofSeconds(15));
  }

  /// Measures traffic while some nodes crash and restart continuously.
  static Traffic flappingTraffic(int size, int flapping, long seed) {
    var cluster = new SwimCluster(size, seed);
    cluster.planeSide = PLANE;
    cluster.listener = _ -> {};
    cluster.startAllKnowingEachOther();
    cluster.run(WARM_UP);
    for (int i = 0; i < flapping; i++) {
      flap(cluster, i, size - 1);
    }
    cluster.run(Duration.ofSeconds(90)); // Lets the flap allowances run out.
    return traffic(cluster, size, Duration.ofSeconds(60));
  }

  private static void flap(SwimCluster cluster, int index, int through) {
    cluster.schedule(
        Duration.ofMillis(5_000 + index * 37L),
        () -> {
          cluster.crash(index);
          cluster.schedule(
              Duration.ofSeconds(5),
              () -> {
                cluster.start(index, through);
                flap(cluster, index, through);
              });
        });
  }

  private static Traffic traffic(SwimCluster cluster, int size, Duration time) {
    long bytes = cluster.bytes;
    long packets = cluster.packets;
    cluster.run(time);
    double nodeSeconds = size * (double) time.toSeconds();
    return new Traffic(
        (cluster.bytes - bytes) / nodeSeconds, (cluster.packets - packets) / nodeSeconds);
  }

  /// Prints the results. Usage: `SwimBenchmark KIND NODES SEED [SECONDS]`, where KIND is
  /// `detection`, `starved`, `traffic`, `suspicion` or `partition`. A partition takes the sizes of
  /// the minority as further arguments, and the packet loss from the property `loss`.
  public static void main(String[] args) {
    int size = Integer.parseInt(args[1]);
    long seed = Long.parseLong(args[2]);
    Duration time = Duration.ofSeconds(args.length > 3 ? Long.parseLong(args[3]) : 60);
    long start = System.nanoTime();
    switch (args[0]) {
      case "detection" -> {
        for (double loss : List.of(0.0, 0.05)) {
          print(start, "loss " + loss + ": " + detection(SwimConfig.DEFAULT, size, 20, loss, seed));
        }
      }
      case "starved" -> {
        for (SwimConfig config : List.of(SwimConfig.PLAIN, SwimConfig.DEFAULT)) {
          print(
              start,
              (config.equals(SwimConfig.PLAIN) ? "plain: " : "default: ")
                  + falsePositives(config, size, 0.05, 0.1, STOP_MAX, time, seed));
        }
      }
      case "traffic" -> {
        print(start, "steady: " + steadyTraffic(size, seed));
        print(start, "10 % flap: " + flappingTraffic(size, size / 10, seed));
      }
      case "partition" -> {
        double loss = Double.parseDouble(System.getProperty("loss", "0"));
        for (String minority : Arrays.copyOfRange(args, 4, args.length)) {
          print(
              start, minority + ": " + healing(size, Integer.parseInt(minority), time, loss, seed));
        }
      }
      case "suspicion" -> {
        for (Duration interval : List.of(Duration.ZERO, Duration.ofSeconds(1))) {
          var delays = new ArrayList<Duration>();
          for (int run = 0; run < Math.max(1, 100 / size); run++) {
            delays.addAll(firstSuspicions(size, size * 3 / 5, interval, seed + run));
          }
          print(
              start,
              "crashes %s apart: p50 %d max %d ms"
                  .formatted(
                      interval,
                      Detection.percentile(delays, 50).toMillis(),
                      Detection.percentile(delays, 100).toMillis()));
        }
      }
      default -> throw new IllegalArgumentException(args[0]);
    }
  }

  private static void print(long start, String line) {
    System.out.printf("%4d s  %s%n", (System.nanoTime() - start) / 1_000_000_000, line);
  }
}
