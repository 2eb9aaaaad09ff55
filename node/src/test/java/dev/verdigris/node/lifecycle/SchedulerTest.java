package dev.verdigris.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SchedulerTest {
  private static final Duration PERIOD = Duration.ofMillis(1);

  private final Scheduler scheduler = new Scheduler();

  @AfterEach
  void close() {
    scheduler.close();
  }

  @Test
  void blockedTaskDelaysNoOtherAndIsInterruptedByClose() throws InterruptedException {
    var runs = new AtomicInteger();
    var isBlocked = new CountDownLatch(1);
    var isInterrupted = new AtomicBoolean();
    Scheduler.Task blocked =
        scheduler.repeat(
            "blocked",
            Duration.ZERO,
            PERIOD,
            () -> {
              runs.incrementAndGet();
              isBlocked.countDown();
              try {
                new CountDownLatch(1).await();
              } catch (InterruptedException _) {
                isInterrupted.set(true);
              }
            });
    isBlocked.await();

    var inline = new CountDownLatch(20);
    var other = new CountDownLatch(20);
    scheduler.repeatInline(PERIOD, inline::countDown);
    scheduler.repeat("other", Duration.ZERO, PERIOD, other::countDown);
    inline.await();
    other.await();
    blocked.close();
    blocked.join();

    assertThat(runs).as("runs do not overlap").hasValue(1);
    assertThat(isInterrupted).isTrue();
  }

  @Test
  void failureIsReportedAndTheTaskRunsAgain() throws InterruptedException {
    var reported = new LinkedBlockingQueue<Throwable>();
    scheduler.repeatInline(
        PERIOD,
        () -> {
          Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> reported.add(failure));
          throw new IllegalStateException("bug");
        });

    assertThat(List.of(reported.take(), reported.take()))
        .extracting(Throwable::getMessage)
        .containsExactly("bug", "bug");
  }
}
