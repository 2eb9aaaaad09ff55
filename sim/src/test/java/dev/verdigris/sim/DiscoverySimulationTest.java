package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.DiscoveryRun.Result;
import java.util.ArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs discovery under random faults; see [DiscoveryRun].
///
/// `-Dverdigris.sim.health-seeds=N` runs N seeds, and `-Dverdigris.sim.seed=N` replays one.
class DiscoverySimulationTest {
  private static final int SEEDS = 4;

  @Test
  void answersStayWithinTheirBoundsUnderRandomFaults() {
    String chosen = System.getProperty("verdigris.sim.seed");
    run(
        chosen != null
            ? Stream.of(chosen.split(",")).mapToLong(Long::parseLong)
            : LongStream.rangeClosed(1, Integer.getInteger("verdigris.sim.health-seeds", SEEDS)));
  }

  /// A change to the generator changes what these seeds do, so scripted scenarios are the better guard.
  @Test
  @Tag("long")
  void regressionSeedsPass() {
    run(
        LongStream.of(
            104, // packet loss left out an instance with probe_remotely
            148, // a restarted node began to serve without its own instances
            175, // packet loss made all remote checks time out at once
            191, // a restart of the owner revealed the old address of a moved instance
            253, // a prober that resumed brought back an instance of a hung host
            320, // a node returned instances of a host that only it could not reach
            511, // a restarted prober granted a long-silent owner a new grace period
            625)); // a node that could not send took a refutation for a sign that it could connect
  }

  @Test
  @Tag("long")
  void sameSeedGivesSameRun() {
    Result first = DiscoveryRun.run(1);

    assertThat(DiscoveryRun.run(2).traceHash()).isNotEqualTo(first.traceHash());
    assertThat(DiscoveryRun.run(1)).isEqualTo(first);
  }

  private static void run(LongStream seeds) {
    var results = new ArrayList<Result>();
    var failures = new ArrayList<AssertionError>();
    for (long seed : seeds.toArray()) {
      try {
        results.add(DiscoveryRun.run(seed));
      } catch (AssertionError failure) {
        System.out.println(failure.getMessage());
        failures.add(failure);
      }
    }
    long required = results.stream().mapToLong(Result::required).sum();
    long forbidden = results.stream().mapToLong(Result::forbidden).sum();
    System.out.printf(
        "%d seeds passed, %d failed; %d virtual s; answers: %d required, %d forbidden, %d free;"
            + " trace %x%n",
        results.size(),
        failures.size(),
        results.stream().mapToLong(each -> each.virtualTime().toSeconds()).sum(),
        required,
        forbidden,
        results.stream().mapToLong(Result::free).sum(),
        results.stream().mapToLong(Result::traceHash).sum());
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    assertThat(required).as("answers that the oracle required").isPositive();
  }
}
