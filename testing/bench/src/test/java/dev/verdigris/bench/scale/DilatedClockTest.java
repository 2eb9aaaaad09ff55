package dev.verdigris.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
@Tag("long")
class DilatedClockTest {
  private static final int FACTOR = 4;

  @Test
  void clocksAndTimedWaitsAreSlowed() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/cc")), "no C compiler is installed");
    assertThat(DilatedClock.current()).isEmpty();
    assertThat(DilatedClock.runJava(FACTOR, List.of(Child.class.getName()))).isZero();
  }

  /// Asserts only lower bounds of real time, which a busy machine cannot violate.
  static final class Child {
    private Child() {}

    public static void main(String[] args) throws Exception {
      DilatedClock clock = DilatedClock.current().orElseThrow();
      long real = clock.realNanos();
      long monotonic = System.nanoTime();
      long wall = System.currentTimeMillis();
      timeOutAfter(20);
      long wallMillis = System.currentTimeMillis() - wall;
      long monotonicMillis = (System.nanoTime() - monotonic) / 1_000_000;
      assertThat(monotonicMillis).isGreaterThanOrEqualTo(19);
      assertThat(millisSince(clock, real))
          .isGreaterThanOrEqualTo(FACTOR * (Math.max(wallMillis, monotonicMillis) - 1));

      try (Selector selector = Selector.open()) {
        real = clock.realNanos();
        selector.select(20);
        assertThat(millisSince(clock, real)).isGreaterThanOrEqualTo(FACTOR * 19);
      }

      real = clock.realNanos();
      clock.slowDown(Duration.ofMillis(10), 30);
      timeOutAfter(10);
      assertThat(millisSince(clock, real)).isGreaterThanOrEqualTo(30 * 10);
    }

    private static void timeOutAfter(long millis) throws InterruptedException {
      assertThat(new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS)).isFalse();
    }

    private static long millisSince(DilatedClock clock, long realNanos) {
      return (clock.realNanos() - realNanos) / 1_000_000;
    }
  }
}
