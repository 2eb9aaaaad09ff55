package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.protocol.Effect;
import dev.verdigris.sim.network.RegionLatency;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.statemachine.ProtocolConfig;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Has applications insert their defaults on new and returning hosts, while those catch up, restart
/// and lose their peers. The rows must be those of the same history without a retention.
@Tag("long")
class JoinWritesSimulationTest {
  private static final int KEYS = 60;
  private static final int FOUNDERS = 3;
  private static final Duration RETENTION = Duration.ofDays(7);

  /// Lets inserts use a peer's initial causal lengths at once.
  private static final BugInjection WITHOUT_WAITING =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return List.of(
              effect instanceof Effect.CompareKeys task
                  ? new Effect.CompareKeys(task.peer(), task.horizon())
                  : effect);
        }
      };

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.reaper-seeds", 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void retentionDoesNotChangeTheResultOfDefaults(long seed) {
    compare(seed, BugInjection.NONE);
  }

  @Test
  void oracleRejectsInsertsThatDoNotWaitForThePeersVersions() {
    assertThatThrownBy(() -> seeds().forEach(seed -> compare(seed, WITHOUT_WAITING)))
        .hasMessageContaining("rows with a retention");
  }

  private static void compare(long seed, BugInjection bugs) {
    assertThat(run(seed, RETENTION, bugs))
        .as("rows with a retention, seed %d", seed)
        .isEqualTo(run(seed, Duration.ZERO, bugs));
  }

  /// Returns the rows of each host.
  private static List<List<List<String>>> run(long seed, Duration retention, BugInjection bugs) {
    var seeded = new SeededRandom(seed);
    RandomGenerator random = seeded.stream("joins");
    var world =
        new World(
            new WorldConfig(
                new RegionLatency(FOUNDERS + random.nextInt(1, 4), seeded.stream("places")),
                ProtocolConfig.DEFAULT.withRetention(retention),
                ServiceTimes.MEASURED,
                (_, actor) -> new FaultyStore(actor, ClientDdl.NO_INITIAL_TABLES),
                new SimObserver() {},
                bugs),
            seeded);
    try {
      ageCluster(world, random);
      assertThat(world.hosts.getFirst().store.loadGcState().horizon().isEmpty())
          .isEqualTo(retention.isZero());
      world.hosts.stream().skip(FOUNDERS).forEach(host -> scheduleJoin(world, host, random));
      world.run(Duration.ofMinutes(2));
      return world.hosts.stream()
          .map(host -> host.store.query("SELECT * FROM service ORDER BY id"))
          .toList();
    } finally {
      world.hosts.forEach(SimHost::close);
    }
  }

  /// Leaves the founders with edited rows and an old deletion. Each other host is either new, or was
  /// stopped before those writes.
  private static void ageCluster(World world, RandomGenerator random) {
    SimHost first = world.hosts.getFirst();
    world.hosts.stream()
        .filter(host -> host.index < FOUNDERS || random.nextInt(3) == 0)
        .forEach(world::start);
    write(first, insertDefault(-1));
    world.run(Duration.ofSeconds(10));
    world.hosts.stream().skip(FOUNDERS).forEach(world::crash);
    write(first, "DELETE FROM service");
    for (int key = 0; key < KEYS; key++) {
      SimHost writer = world.hosts.get(random.nextInt(FOUNDERS));
      write(writer, insertDefault(key));
      write(writer, "UPDATE service SET name = 'chosen', port = 1 WHERE id = " + key);
    }
    world.run(Duration.ofSeconds(10));
    world.schedule.skip(RETENTION.plusDays(1));
    world.run(Duration.ofMinutes(2));
  }

  private static void scheduleJoin(World world, SimHost host, RandomGenerator random) {
    Duration start = Duration.ofMillis(random.nextInt(1_000));
    world.schedule.after(start, () -> world.start(host));
    for (int key = 0; key < KEYS; key++) {
      String insert = insertDefault(key);
      world.schedule.after(
          start.plusMillis(random.nextInt(random.nextBoolean() ? 2_000 : 12_000)),
          () -> write(host, insert));
    }
    Duration fault = start.plusMillis(random.nextInt(1, 2_000));
    if (random.nextBoolean()) {
      world.schedule.after(fault, () -> world.crash(host));
      world.schedule.after(fault.plusMillis(100), () -> world.start(host));
    }
    if (random.nextBoolean()) {
      for (SimHost founder : world.hosts.subList(0, FOUNDERS)) {
        world.schedule.after(fault, () -> world.network.cut(founder.index, host.index));
        world.schedule.after(
            fault.plusSeconds(10), () -> world.network.restore(founder.index, host.index));
      }
    }
  }

  private static String insertDefault(int key) {
    return "INSERT INTO service VALUES (" + key + ", 'default', 80, '') ON CONFLICT DO NOTHING";
  }

  private static void write(SimHost host, String sql) {
    SimProcess process = host.process();
    if (process != null) {
      process.transact(List.of(Workload.Sql.of(sql)));
    }
  }
}
