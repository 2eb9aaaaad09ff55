package dev.verdigris.bench.receiver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.bench.harness.ReportHeader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SettledBenchTest {
  private static final Duration WINDOW = Duration.ofMinutes(1);
  private static final Cost COST = new Cost(1, 2, 3, 4);

  private final SettledBench bench = new SettledBench(WINDOW, 5, _ -> {});

  @Test
  void allSubjectsRunUntilTheYoungestHasSettled() throws Exception {
    var olderWindows = new Semaphore(0);
    Subject older =
        subject(
            "older",
            _ -> {
              olderWindows.release();
              return COST;
            });
    Subject youngest =
        subject(
            "youngest",
            _ -> {
              olderWindows.acquire(2);
              return COST;
            });

    List<SettledReport.Series> results = bench.run(List.of(older, youngest)).results();

    assertThat(results.getLast().windows()).hasSize(5 + SettledReport.SETTLED_WINDOWS);
    assertThat(results.getFirst().windows()).hasSizeGreaterThan(5 + SettledReport.SETTLED_WINDOWS);
  }

  @Test
  void failureOfOneSubjectEndsTheRun() {
    Subject broken =
        subject(
            "broken",
            _ -> {
              throw new IOException("has exited");
            });

    assertThatThrownBy(() -> bench.run(List.of(subject("healthy", _ -> COST), broken)))
        .hasMessageContaining("broken, 3 members, idle failed")
        .hasRootCauseMessage("has exited");
  }

  @Test
  void loadThatFallsBehindInASettledWindowIsNotValid() {
    assertThat(reportWithSeconds(90, 60, 61, 60).isComplete()).isTrue();
    assertThat(reportWithSeconds(60, 60, 70, 60).isComplete()).isFalse();
    assertThat(reportWithSeconds(60, 60, 70, 60).table()).contains("NOT VALID");
  }

  private static SettledReport reportWithSeconds(Integer... seconds) {
    List<SettledReport.Window> windows =
        Stream.of(seconds)
            .map(each -> new SettledReport.Window(COST, Duration.ofSeconds(each)))
            .toList();
    return new SettledReport(
        ReportHeader.begin("settled"),
        WINDOW,
        List.of(new SettledReport.Series(subject("any", _ -> COST), windows)));
  }

  private static Subject subject(String product, Subject.Measurement measurement) {
    return new Subject(product, 3, Load.IDLE, (_, windows) -> windows.repeat(measurement));
  }
}
