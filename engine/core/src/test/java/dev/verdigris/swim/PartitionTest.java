package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests how fast membership follows a partition or a mass failure, and at what cost.
@Execution(ExecutionMode.CONCURRENT) // Each test has its own virtual time.
class PartitionTest {
  /// `-Dswim.nodes=1000` takes several minutes.
  private static final int LARGE = Integer.getInteger("swim.nodes", 200);

  private static final Duration PARTITION = Duration.ofSeconds(20);

  @Test
  @Tag("long")
  void largeClusterHealsWithinFiveSecondsAndNoSideLosesItsOwnMembers() {
    var healing = SwimBenchmark.healing(LARGE, LARGE / 10, PARTITION, 0, 1);
    assertThat(healing.elapsed()).isLessThan(Duration.ofSeconds(5));
    assertThat(healing.ownSideDowns()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"2, 1, 0", "5, 1, 0", "5, 2, 0", "50, 1, 0", "50, 5, 0.05", "50, 25, 0"})
  void smallClusterHealsWithinThreeSeconds(int size, int minority, double loss) {
    var healing = SwimBenchmark.healing(size, minority, PARTITION, loss, 1);
    assertThat(healing.elapsed()).isLessThan(Duration.ofSeconds(3));
    assertThat(healing.ownSideDowns()).isZero();
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 20);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void survivorsSuspectEachOfSuccessiveCrashesWithinTwoPeriods(long seed) {
    assertThat(SwimBenchmark.firstSuspicions(5, 3, Duration.ofSeconds(1), seed))
        .hasSize(2 * 3)
        .allMatch(delay -> delay.toMillis() <= 2_010);
  }

  @ParameterizedTest
  @CsvSource({"1, 5", "30, 25"})
  void deadMembersReceiveFewPackets(int dead, int packetsPerSecondMax) {
    var cluster = new SwimCluster(40, 1);
    cluster.startAllKnowingEachOther();
    for (int i = 0; i < dead; i++) {
      cluster.crash(i);
    }
    cluster.run(Duration.ofSeconds(60));
    var packets = new int[1];
    cluster.reachable =
        (_, to) -> {
          packets[0] += to < dead ? 1 : 0;
          return true;
        };

    cluster.run(Duration.ofSeconds(60));

    // The slower announcements to all down members add one per node and 15 s, or up to three.
    assertThat(packets[0] / 60).isLessThan(packetsPerSecondMax + (40 - dead) / 15 + 1);
  }
}
