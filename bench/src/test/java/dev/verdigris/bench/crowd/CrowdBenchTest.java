package dev.verdigris.bench.crowd;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.harness.ReportHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrowdBenchTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  /// Enough members for the broadcast to be pruned.
  private static final CrowdSettings SETTINGS =
      new CrowdSettings(
          List.of(24),
          Set.of(Phase.LOAD),
          new CrowdSettings.Durations(SECOND, SECOND, SECOND, SECOND, SECOND, SECOND),
          20,
          5,
          0);

  @Test
  @Tag("long")
  @Tag("extended")
  void agentMeetsTheCrowdAndReceivesItsWrites(@TempDir Path logs) {
    RunResult run =
        new CrowdBench(SETTINGS, logs, _ -> {}).run(Programs.verdigris(), null).runs().getFirst();

    assertThat(run.failure()).isNull();
    assertThat(run.phases()).extracting(PhaseResult::phase).containsExactly(Phase.MEET, Phase.LOAD);
    assertThat(run.phases().getLast().connections().getMin()).isPositive();
    assertThat(run.notes())
        .anyMatch(note -> note.contains("all 40 writes and the result of 10 status changes"));
  }

  @Test
  void reportComparesIdleCostsWithTheFirstSizeAndTheBaseline() {
    CrowdReport report =
        report(
            idle(4, false, 1, 100, 0), idle(4, true, 2, 110, 0), idle(800, false, 1.5, 120, 3_000));

    assertThat(report.isComplete()).isTrue();
    assertThat(report.table())
        .endsWith(
            """
            Idle, 4 against 4-baseline: 0.50 times the CPU time, and -10 MiB.
            Idle, 800 against 4: 1.50 times the CPU time, and +20 MiB.
            """);
  }

  @Test
  void reportIsInvalidIfTheCrowdLagged() {
    CrowdReport report = report(idle(4, false, 1, 100, 0), idle(800, false, 1, 100, 3_001));

    assertThat(report.isComplete()).isFalse();
    assertThat(report.table()).contains("3001 / 0  INVALID", "+0 MiB (INVALID).");
    assertThat(report.json()).contains("\"valid\":false");
  }

  @Test
  void loopReportsALongTaskAsAPauseAndAsLostTime() {
    try (var loop = new PacedLoop()) {
      loop.start();
      loop.execute(
          () -> new CompletableFuture<Boolean>().completeOnTimeout(true, 300, MILLISECONDS).join());

      Lag lag = loop.takeLag();

      assertThat(lag.lost()).isGreaterThanOrEqualTo(Duration.ofMillis(200));
      assertThat(lag.isTolerableIn(Duration.ofHours(1))).isFalse();
    }
  }

  private static CrowdReport report(RunResult... runs) {
    return new CrowdReport(ReportHeader.begin("crowd"), SETTINGS, List.of(runs));
  }

  private static RunResult idle(
      int members, boolean isBaseline, double cpuSeconds, long mib, long lostMillis) {
    var result =
        new PhaseResult(
            Phase.IDLE,
            Duration.ofMinutes(1),
            cpuSeconds,
            samples(8),
            samples(mib << 20),
            Verdicts.NONE,
            Verdicts.NONE,
            new Lag(Duration.ofMillis(lostMillis), Duration.ZERO),
            0);
    return new RunResult(members, isBaseline, List.of(result), List.of(), null);
  }

  private static LongSummaryStatistics samples(long value) {
    return LongStream.of(value).summaryStatistics();
  }
}
