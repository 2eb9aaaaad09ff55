package dev.verdigris.sim;

import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.SqlNames;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One seed of the discovery simulation: a cluster starts, suffers random faults under the eyes of
/// the oracle, and must converge after them.
final class DiscoveryRun {
  /// One in this many seeds has faults that outlast the product's ten-minute timers.
  private static final int SEEDS_PER_LONG_RUN = 25;

  private static final Duration FAULTS_BEGIN_WITHIN = Duration.ofSeconds(50);
  private static final Duration CONVERGENCE_MAX = Duration.ofSeconds(60);
  private static final Duration FAULTS_END_WITHIN = Duration.ofHours(1);
  private static final Duration STEP = Duration.ofSeconds(1);

  /// @param traceHash covers all inputs of the nodes, all health packets and all changes of answers
  /// @param required see [DiscoveryOracle#required]
  record Result(
      long traceHash,
      Duration virtualTime,
      long required,
      long forbidden,
      long free,
      Set<DiscoveryThresholds.Threshold> crossed) {}

  private DiscoveryRun() {}

  /// @throws AssertionError with the seed, a command that replays it, and the recent events
  static Result run(long seed) {
    boolean isLong = seed % SEEDS_PER_LONG_RUN == 0;
    int size = isLong ? 3 : 3 + (int) (seed % 4);
    return run(
        new DiscoveryCluster(size, seed),
        seed,
        3,
        (faults, random) ->
            faults.schedule(
                random.nextInt(3, 13),
                FAULTS_BEGIN_WITHIN,
                isLong ? Duration.ofMinutes(11) : Duration.ZERO));
  }

  /// Runs 12 to 20 hosts with thresholds that make them a large cluster. The first fault hits a whole group.
  static Result runLarge(long seed) {
    RandomGenerator sizes = new SeededRandom(seed).stream("thresholds");
    int size = sizes.nextInt(4) == 0 ? sizes.nextInt(14, 21) : sizes.nextInt(12, 14);
    var cluster = new DiscoveryCluster(size, seed, DiscoveryThresholds.shrunk(sizes));
    return run(
        cluster,
        seed,
        1,
        (faults, random) -> {
          faults.scheduleWideFault();
          // The oracle is strictest while that fault is the only one.
          Duration alone = Duration.ofSeconds(random.nextBoolean() ? 20 : 0);
          cluster.after(
              alone,
              () ->
                  faults.schedule(
                      random.nextInt(2, 9), FAULTS_BEGIN_WITHIN.minus(alone), Duration.ZERO));
        });
  }

  private static Result run(
      DiscoveryCluster cluster,
      long seed,
      int instancesPerHost,
      BiConsumer<DiscoveryFaults, RandomGenerator> plan) {
    try (cluster) {
      var clients = new DiscoveryClients(cluster);
      var faults = new DiscoveryFaults(cluster, clients, instancesPerHost);
      faults.populate();
      DiscoveryOracle oracle = settle(cluster, clients);
      plan.accept(faults, cluster.world.seededRandom.stream("fault count"));
      oracle.observe(FAULTS_BEGIN_WITHIN);
      while (!faults.hasEnded()) {
        if (cluster.now() > FAULTS_END_WITHIN.toNanos()) {
          throw new AssertionError("a request never succeeds" + oracle.history(null, null));
        }
        oracle.observe(STEP);
      }
      Supplier<String> history = () -> oracle.history(null, null);
      await(cluster, () -> findWrongCatalog(cluster), oracle::observe, history);
      await(cluster, () -> findWrongRows(cluster), oracle::observe, history);
      return new Result(
          cluster.trace.hash(),
          cluster.world.schedule.elapsed(),
          oracle.required,
          oracle.forbidden,
          oracle.free,
          cluster.thresholds.crossed);
    } catch (RuntimeException | AssertionError | InvariantViolationError failure) {
      throw new AssertionError(
          String.format(
              Locale.ROOT,
              "seed %d, %d hosts, at %.1f s: %s%n  replay: build/simulate --seed %d"
                  + " DiscoverySimulationTest",
              seed,
              cluster.hosts.size(),
              cluster.now() / 1e9,
              failure instanceof AssertionError ? failure.getMessage() : failure,
              seed),
          failure);
    }
  }

  /// Waits until a new cluster returns all its instances.
  static DiscoveryOracle settle(DiscoveryCluster cluster, DiscoveryClients clients) {
    clients.startHeartbeats();
    cluster.world.run(Duration.ofSeconds(6));
    await(cluster, () -> findWrongCatalog(cluster), cluster.world::run, () -> "");
    return new DiscoveryOracle(cluster);
  }

  private static void await(
      DiscoveryCluster cluster,
      Supplier<@Nullable String> findDifference,
      Consumer<Duration> advance,
      Supplier<String> history) {
    long end = cluster.now() + CONVERGENCE_MAX.toNanos();
    String difference;
    do {
      advance.accept(STEP);
      difference = findDifference.get();
    } while (difference != null && cluster.now() < end);
    if (difference != null) {
      throw new AssertionError("no convergence: " + difference + history.get());
    }
  }

  private static Set<String> registered(
      DiscoveryCluster cluster, Predicate<DiscoveryInstance> isIncluded) {
    var expected = new TreeSet<String>();
    for (DiscoveryInstance each : cluster.instances) {
      if ((each.isRegistered || each.isPending) && isIncluded.test(each)) {
        each.definitions()
            .forEach(one ->
                expected.add(each.host.name + "/" + one.service().id() + "@" + each.endpoint()));
      }
    }
    return expected;
  }

  /// Compares the catalog of every host with the registrations, which are all healthy.
  private static @Nullable String findWrongCatalog(DiscoveryCluster cluster) {
    for (DiscoveryHost host : cluster.hosts) {
      Set<String> expected = registered(cluster, each -> each.isVisibleAt(host));
      DiscoveryAgent agent = Objects.requireNonNull(host.agent);
      var answers = new TreeSet<String>();
      var unhealthy = new TreeSet<String>();
      for (ServiceView service : agent.catalog.services()) {
        for (Instance each : service.instances()) {
          String name =
              each.node().name()
                  + "/"
                  + each.service().id()
                  + "@"
                  + each.address()
                  + ":"
                  + each.service().port();
          boolean isWell =
              each.status() == Status.PASSING && each.host().liveness() == NodeLiveness.ALIVE;
          (isWell ? answers : unhealthy).add(name);
        }
      }
      if (!answers.equals(expected) || !unhealthy.isEmpty()) {
        return "the catalog of "
            + host
            + compare(expected, answers)
            + ", and has unhealthy "
            + unhealthy;
      }
      if (!viewOf(host)
          .equals(
              cluster.hosts.stream().map(each -> each.nameAt(host) + " alive").sorted().toList())) {
        return "the view of " + host + " has " + agent.view().all().values();
      }
      if (!agent.registry.problems().isEmpty()) {
        return host + " reports " + agent.registry.problems();
      }
    }
    return null;
  }

  /// Omits the former names of hosts, which the oracle judges.
  private static List<String> viewOf(DiscoveryHost asker) {
    String sql = "SELECT name || ' ' || state FROM %s WHERE state <> 'removed'";
    return asker.machine.store.query(sql.formatted(SqlNames.HOSTS)).stream()
        .map(row -> Objects.requireNonNull(row.getFirst()))
        .sorted()
        .toList();
  }

  private static @Nullable String findWrongRows(DiscoveryCluster cluster) {
    Set<String> expected = registered(cluster, each -> each.kind != DiscoveryInstance.Kind.ROW);
    ContentDigest first = cluster.hosts.getFirst().machine.store.digest();
    for (DiscoveryHost host : cluster.hosts) {
      HostStore store = host.machine.store;
      var rows = new TreeSet<String>();
      store
          .query(
              "SELECT node || '/' || id || '@' || address || ':' || port || iif(status = 'passing',"
                  + " '', ' ' || status) FROM ("
                  + CatalogTables.INSTANCES_SELECT
                  + ") UNION ALL SELECT 'request ' || node || '/' || id FROM "
                  + CatalogTables.DEREGISTRATIONS)
          .forEach(row -> rows.add(row.getFirst()));
      if (host.hasDiscovery && !rows.equals(expected)) {
        return "the SQL view of " + host + compare(expected, rows);
      }
      if (!store.digest().equals(first)) {
        return "the rows of " + host + " differ from those of " + cluster.hosts.getFirst();
      }
    }
    return null;
  }

  private static String compare(Set<String> expected, Set<String> found) {
    return " lacks "
        + expected.stream().filter(each -> !found.contains(each)).toList()
        + ", has in addition "
        + found.stream().filter(each -> !expected.contains(each)).toList();
  }
}
