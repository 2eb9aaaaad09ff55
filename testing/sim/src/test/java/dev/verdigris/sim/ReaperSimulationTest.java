package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.stability.StabilityConfig;
import dev.verdigris.statemachine.ProtocolConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Clusters that forget deletions, and nodes that were away for longer than they are remembered.
class ReaperSimulationTest {
  private static final int NODES = 7;

  /// It starts when all the others have forgotten.
  private static final int NEWCOMER = NODES - 1;

  private static final int ROWS = 40;
  private static final Duration SLACK = Duration.ofMinutes(4);
  private static final Duration ABSENCE = Duration.ofMinutes(10);
  private static final ProtocolConfig FORGETFUL =
      ProtocolConfig.DEFAULT.with(new StabilityConfig(true, ABSENCE, SLACK));
  private static final ProtocolConfig KEEPING =
      ProtocolConfig.DEFAULT.with(new StabilityConfig(false, ABSENCE, SLACK));
  private static final String INSERT = "INSERT INTO service VALUES (?, ?, ?, ?)";
  private static final String UPDATE =
      "UPDATE service SET name = ?, port = ?, note = ? WHERE id = ?";
  private static final String DELETE = "DELETE FROM service WHERE id = ?";

  /// What the rows must be in the end, by id.
  private final TreeMap<Integer, String> expected = new TreeMap<>();

  private final List<Integer> deletedHere = new ArrayList<>();

  /// As a reaper does that looks at the age of tombstones alone.
  private static final BugInjection BY_AGE_ALONE =
      new BugInjection() {
        @Override
        public List<Effect> done(int host, Effect effect) {
          return effect instanceof Effect.KeepStanding
              ? List.of(effect, new Effect.Forget(Long.MAX_VALUE))
              : List.of(effect);
        }
      };

  private static final BugInjection ONE_OF_THE_FIRST_RELEASE =
      new BugInjection() {
        @Override
        public List<Effect> done(int host, Effect effect) {
          return host == 3 && effect instanceof Effect.SendSync(_, SyncMessage.Holds _)
              ? List.of()
              : List.of(effect);
        }
      };

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.reaper-seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void whoWasAwayForTooLongBringsNothingBackAndLosesNothing(long seed) {
    try (var cluster = new SimCluster(SimConfig.calm(NODES), FORGETFUL, seed, BugInjection.NONE)) {
      play(cluster, seed, true);
      for (int node = 0; node < NODES; node++) {
        assertThat(shown(cluster, node)).as("node %d", node).isEqualTo(expected);
      }
    }
  }

  @Test
  void forgettingByAgeAloneBringsRowsBack() {
    try (var cluster = new SimCluster(SimConfig.calm(NODES), KEEPING, 1, BY_AGE_ALONE)) {
      play(cluster, 1, false);
      assertThat(shown(cluster, 0).keySet()).hasSizeGreaterThan(expected.size());
    } catch (SimulationFailure sooner) { // the simulator's own checks look only now and then
      assertThat(sooner).hasMessageContaining("but still shows");
    }
  }

  @Test
  void nothingIsForgottenWhileAMemberDoesNotSayWhatItHolds() {
    assertThat(clocksOfADeletedRow(BugInjection.NONE)).isEmpty();
    assertThat(clocksOfADeletedRow(ONE_OF_THE_FIRST_RELEASE)).containsExactly(List.of("1"));
  }

  private List<List<@Nullable String>> clocksOfADeletedRow(BugInjection tampering) {
    try (var cluster = new SimCluster(SimConfig.calm(4), FORGETFUL, 1, tampering)) {
      cluster.run(Duration.ofSeconds(20));
      write(cluster, 0, 1, "first");
      cluster.run(Duration.ofSeconds(20));
      cluster.write(0, DELETE, 1);
      cluster.run(ABSENCE.plus(ABSENCE));
      return cluster.query(1, "SELECT id FROM service__vg_clock");
    }
  }

  /// Some nodes are cut off, and write; the others delete, forget, and let them in again.
  private void play(SimCluster cluster, long seed, boolean restarts) {
    var random = new SplittableRandom(seed);
    cluster.crash(NEWCOMER);
    cluster.run(Duration.ofSeconds(20));
    for (int id = 0; id < ROWS; id++) {
      write(cluster, random.nextInt(NEWCOMER), id, "first");
    }
    cluster.run(Duration.ofMinutes(1));
    var away = new ArrayList<Integer>(List.of(random.nextInt(NEWCOMER)));
    if (random.nextBoolean()) {
      away.add((away.getFirst() + 1) % NEWCOMER);
    }
    int here = (away.getFirst() + 2) % NEWCOMER;
    cluster.isolate(away.toArray(Integer[]::new));
    cluster.run(Duration.ofMinutes(1));
    writeApart(cluster, random, away, here);
    cluster.run(Duration.ofMinutes(2));
    if (restarts && random.nextBoolean()) {
      away.forEach(cluster::crash);
    }
    int briefly = (here + 1) % NEWCOMER;
    cluster.crash(briefly);
    cluster.run(ABSENCE.dividedBy(2));
    cluster.restart(briefly);
    cluster.run(ABSENCE.plus(SLACK));
    assertThat(cluster.query(here, "SELECT count(*) FROM service__vg_clock"))
        .as("no tombstone is left")
        .isEqualTo(cluster.query(here, "SELECT count(*) FROM service"));

    int again = deletedHere.get(random.nextInt(deletedHere.size()));
    write(cluster, here, again, "again");
    cluster.isolate(NEWCOMER);
    cluster.restart(NEWCOMER);
    write(cluster, NEWCOMER, 100, "early");
    cluster.run(Duration.ofMinutes(1));
    cluster.heal(NEWCOMER);
    cluster.heal(away.toArray(Integer[]::new));
    away.forEach(cluster::restart);
    cluster.run(Duration.ofMinutes(5));
  }

  private void writeApart(
      SimCluster cluster, SplittableRandom random, List<Integer> away, int here) {
    for (int id = 0; id < ROWS; id++) {
      int there = away.get(random.nextInt(away.size()));
      if (random.nextInt(2) == 0) {
        cluster.write(there, UPDATE, "changed", id, "away", id);
        expected.put(id, "changed");
      } else if (random.nextInt(4) == 0) {
        cluster.write(there, DELETE, id);
        expected.remove(id);
      }
      if (random.nextInt(3) == 0) { // whatever is done to it there
        cluster.write(here, DELETE, id);
        expected.remove(id);
        deletedHere.add(id);
      }
    }
    for (int id = ROWS; id < ROWS + 5; id++) {
      int there = away.get(random.nextInt(away.size()));
      write(cluster, there, id, "made");
      cluster.write(there, UPDATE, "changed", id, "and changed", id);
      expected.put(id, "changed");
    }
  }

  private void write(SimCluster cluster, int node, int id, String name) {
    cluster.write(node, INSERT, id, name, id, "");
    expected.put(id, name);
  }

  private static TreeMap<Integer, String> shown(SimCluster cluster, int node) {
    var rows = new TreeMap<Integer, String>();
    for (List<@Nullable String> row : cluster.query(node, "SELECT id, name FROM service")) {
      rows.put(Integer.parseInt(String.valueOf(row.get(0))), String.valueOf(row.get(1)));
    }
    return rows;
  }
}
