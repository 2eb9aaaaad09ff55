package dev.verdigris.sim;

import dev.verdigris.sim.DiscoveryInstance.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Predicts the answers and the traffic of `bench/run accuracy --hosts`, which compiles and starts
/// this class. It must therefore not depend on a test library. Hosts are numbered from 1.
final class FleetPrediction implements AutoCloseable {
  private static final int FIRST_PORT = 9000;
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(100);
  private static final int SAMPLES_PER_SECOND = 10;

  /// The agents start one by one, as in the benchmark.
  private static final Duration START_INTERVAL = Duration.ofSeconds(2);

  /// The benchmark waits for the first checks, for 5 s of right answers, and for another minute.
  private static final Duration SETTLE_TIME = Duration.ofSeconds(70);

  /// After each phase, the benchmark waits for its last queries.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /// @param alive the number of hosts that are not dead; they are the first ones
  /// @param side the hosts that are separated from the others
  record Phase(int seconds, int alive, List<Integer> side) {
    static Phase parse(String text) {
      List<Integer> all = numbers(text);
      return new Phase(all.get(0), all.get(1), all.subList(2, all.size()));
    }
  }

  /// @param missing in instance-seconds per asking host, like `dead` and `wrongInLastSecond`
  /// @param meanBytes sent per second by a host that is alive, like `medianBytes`
  record Result(
      double missing, double dead, double wrongInLastSecond, double meanBytes, double medianBytes) {
    DoubleStream columns() {
      return DoubleStream.of(
          missing + dead, missing, dead, wrongInLastSecond, meanBytes, medianBytes);
    }
  }

  private final DiscoveryCluster cluster;
  private final DiscoveryTraffic traffic;
  private final int services;
  private final List<DiscoveryHost> asking;
  private Runnable heal = () -> {};

  /// Starts a cluster in which every host has one instance of each service.
  FleetPrediction(int hosts, int cores, int services, List<Integer> asking, long seed) {
    cluster = new DiscoveryCluster(hosts, seed);
    traffic = new DiscoveryTraffic(cluster, cores);
    cluster.traffic = traffic;
    this.services = services;
    this.asking = select(asking);
    for (DiscoveryHost host : cluster.hosts) {
      for (int i = 0; i < services; i++) {
        String name = "web" + i;
        var instance =
            new DiscoveryInstance(
                host, name, name, Kind.HTTP, host.address, FIRST_PORT + i, CHECK_INTERVAL);
        cluster.add(instance).isInFile = true;
      }
      cluster.start(host);
      cluster.world.run(START_INTERVAL);
    }
    cluster.world.run(SETTLE_TIME);
  }

  /// Writes three lines, with the mean, the lowest and the highest values of the seeds. Each has
  /// that word, followed by the [Result#columns] of each phase.
  ///
  /// @param args the file, the number of hosts, the number of services, the asking hosts as
  ///     `[4, 5]`, and each phase as `SECONDS:ALIVE[SIDE]`
  public static void main(String[] args) throws IOException {
    var seeds = new ArrayList<double[]>();
    int hosts = Integer.parseInt(args[1]);
    int cores = Runtime.getRuntime().availableProcessors();
    int seedCount = hosts <= 20 ? 5 : 2; // a larger cluster takes longer, and varies less
    for (int seed = 1; seed <= seedCount; seed++) {
      try (var prediction =
          new FleetPrediction(hosts, cores, Integer.parseInt(args[2]), numbers(args[3]), seed)) {
        Stream<Result> results = Stream.of(args).skip(4).map(Phase::parse).map(prediction::run);
        seeds.add(results.flatMapToDouble(Result::columns).toArray());
      }
    }
    Files.write(
        Path.of(args[0]),
        List.of(
            "mean " + line(seeds, DoubleSummaryStatistics::getAverage),
            "lowest " + line(seeds, DoubleSummaryStatistics::getMin),
            "highest " + line(seeds, DoubleSummaryStatistics::getMax)));
  }

  private static String line(List<double[]> seeds, Function<DoubleSummaryStatistics, Double> pick) {
    return IntStream.range(0, seeds.getFirst().length)
        .mapToObj(i -> seeds.stream().mapToDouble(values -> values[i]).summaryStatistics())
        .map(pick.andThen(String::valueOf))
        .collect(Collectors.joining(" "));
  }

  private static List<Integer> numbers(String text) {
    return Stream.of(text.split("\\D+"))
        .filter(digits -> !digits.isEmpty())
        .map(Integer::valueOf)
        .toList();
  }

  private List<DiscoveryHost> select(List<Integer> numbers) {
    return numbers.stream().map(number -> cluster.hosts.get(number - 1)).toList();
  }

  Result run(Phase phase) {
    List<DiscoveryHost> alive = cluster.hosts.subList(0, phase.alive);
    long[] before = alive.stream().mapToLong(traffic::sentBytes).toArray();
    cluster.hosts.stream()
        .filter(host -> host.index >= phase.alive && host.agent != null)
        .forEach(cluster::powerOff);
    List<DiscoveryHost> side = select(phase.side);
    heal.run();
    heal = cluster.cut(side, alive.stream().filter(h -> !side.contains(h)).toList(), true, true);

    double missing = 0;
    double dead = 0;
    double wrongInLastSecond = 0;
    double weight = 1.0 / SAMPLES_PER_SECOND / asking.size();
    for (int left = phase.seconds * SAMPLES_PER_SECOND; left > 0; left--) {
      cluster.world.run(SAMPLE_INTERVAL.dividedBy(2));
      for (DiscoveryHost host : asking) {
        Set<String> returned = returnedBy(host);
        for (DiscoveryInstance instance : cluster.instances) {
          boolean isUsable = cluster.canConnect(host, instance);
          if (isUsable != returned.contains(instance.endpoint())) {
            missing += isUsable ? weight : 0;
            dead += isUsable ? 0 : weight;
            wrongInLastSecond += left <= SAMPLES_PER_SECOND ? weight : 0;
          }
        }
      }
      cluster.world.run(SAMPLE_INTERVAL.dividedBy(2));
    }

    double[] rates =
        alive.stream()
            .mapToDouble(host -> traffic.sentBytes(host) - before[host.index])
            .map(bytes -> bytes / phase.seconds)
            .sorted()
            .toArray();
    cluster.world.run(PAUSE);
    if (!cluster.bugs.isEmpty()) {
      throw cluster.bugs.getFirst();
    }
    double mean = Arrays.stream(rates).sum() / rates.length;
    return new Result(missing, dead, wrongInLastSecond, mean, rates[rates.length / 2]);
  }

  private Set<String> returnedBy(DiscoveryHost host) {
    var catalog = Objects.requireNonNull(host.agent).catalog;
    return IntStream.range(0, services)
        .mapToObj(i -> catalog.service("web" + i).available(null, false))
        .flatMap(List::stream)
        .map(each -> each.address() + ":" + each.service().port())
        .collect(Collectors.toSet());
  }

  @Override
  public void close() {
    cluster.close();
  }
}
