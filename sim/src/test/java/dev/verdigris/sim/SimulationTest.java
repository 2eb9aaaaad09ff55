package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs whole clusters under random faults. Some bugs need many nodes and others need few. Large
/// clusters are expensive, so one seed in 20 has 41 to 50 nodes and the others have 5 to 19.
///
/// `-Dverdigris.sim.seed=N` replays one seed, `-Dverdigris.sim.seeds=N` runs N seeds, and
/// `-Dverdigris.sim.nodes=N` sets the cluster size.
@Order(1)
class SimulationTest {
  /// Includes one large cluster. The first 16 seeds detect all [Bugs] that are visible after
  /// convergence.
  private static final int SEEDS = 20;

  private static final int FEW_NODES_MIN = 5;
  private static final int FEW_NODES_MAX = 19;
  private static final int MANY_NODES_MIN = 41;
  private static final int MANY_NODES_MAX = 50;

  @Test
  @Tag("long")
  void everySeedConvergesToEqualRows() throws Exception {
    run(selectedSeeds());
  }

  @Test
  @Tag("long")
  void regressionSeedsConverge() throws Exception {
    run(regressionSeeds());
  }

  private static void run(List<Swarm.Seed> seeds) throws Exception {
    Swarm.Report report = Swarm.run(seeds);
    System.out.println(report.summary());
    assertThat(
            report.failures().stream().map(Throwable::getMessage).collect(Collectors.joining("\n")))
        .isEmpty();
    assertThat(report.stats()).hasSameSizeAs(seeds);
  }

  private static List<Swarm.Seed> selectedSeeds() {
    Long single = Long.getLong("verdigris.sim.seed");
    if (single != null) {
      return List.of(withNodes(single));
    }
    int count = Integer.getInteger("verdigris.sim.seeds", SEEDS);
    return LongStream.rangeClosed(1, count).mapToObj(SimulationTest::withNodes).toList();
  }

  private static Swarm.Seed withNodes(long seed) {
    int nodes =
        seed % 20 == 0
            ? spread(seed / 20, MANY_NODES_MIN, MANY_NODES_MAX)
            : spread(seed, FEW_NODES_MIN, FEW_NODES_MAX);
    return new Swarm.Seed(seed, Integer.getInteger("verdigris.sim.nodes", nodes));
  }

  private static int spread(long seed, int min, int max) {
    return min + (int) (seed * 7 % (max - min + 1));
  }

  private static List<Swarm.Seed> regressionSeeds() throws IOException {
    var seeds = new ArrayList<Swarm.Seed>();
    try (InputStream file =
        Objects.requireNonNull(SimulationTest.class.getResourceAsStream("/seeds.txt"))) {
      String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
      for (String line : text.lines().toList()) {
        if (!line.isBlank() && !line.startsWith("#")) {
          String[] fields = line.trim().split("\\s+", 3);
          seeds.add(new Swarm.Seed(Long.parseLong(fields[0]), Integer.parseInt(fields[1])));
        }
      }
    }
    return seeds;
  }
}
