package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.fault.Fault;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeterminismTest {
  private static final int NODES = 5;
  private static final int SEEDS = 2;
  private static final List<SimStats> FIRST =
      LongStream.rangeClosed(1, SEEDS).mapToObj(DeterminismTest::run).toList();

  @Test
  void sameSeedGivesSameTrace() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      assertThat(run(seed)).as("seed %d", seed).isEqualTo(FIRST.get((int) seed - 1));
    }
  }

  @Test
  void differentSeedsGiveDifferentTraces() {
    assertThat(FIRST).extracting(SimStats::traceHash).doesNotHaveDuplicates();
  }

  @Test
  @Tag("long")
  void sameSeedGivesSameTraceInAnotherJvm() throws Exception {
    String java = ProcessHandle.current().info().command().orElseThrow();
    var process =
        new ProcessBuilder(
                java,
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                DeterminismTest.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isZero();
    assertThat(output.trim()).isEqualTo(hashes());
  }

  @Test
  void encodingMessagesDoesNotChangeTrace() {
    assertThat(run(3, true).traceHash()).isEqualTo(run(3, false).traceHash());
  }

  public static void main(String[] args) {
    System.out.println(hashes());
  }

  private static String hashes() {
    return FIRST.stream().map(SimStats::traceHash).toList().toString();
  }

  private static SimStats run(long seed) {
    return run(seed, false);
  }

  private static SimStats run(long seed, boolean encoded) {
    var config =
        new SimConfig(
            NODES,
            EnumSet.allOf(Fault.class),
            Duration.ofSeconds(5),
            15,
            150,
            encoded,
            Duration.ofMinutes(5));
    try (var cluster = new SimCluster(config, seed)) {
      return cluster.runWorkload();
    }
  }
}
