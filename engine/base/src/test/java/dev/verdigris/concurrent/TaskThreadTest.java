package dev.verdigris.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TaskThreadTest {
  private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
  private final TaskThread thread =
      new TaskThread(
          Thread.ofPlatform().uncaughtExceptionHandler((_, failure) -> failures.add(failure)));

  @AfterEach
  void stop() {
    thread.stop();
  }

  @Test
  void failingPeriodicTaskIsReportedAndRunsAgain() throws InterruptedException {
    var failure = new IllegalStateException();
    var _ =
        thread.repeat(
            Duration.ZERO,
            Duration.ofMillis(1),
            () -> {
              throw failure;
            });
    assertThat(failures.take()).isSameAs(failure);
    assertThat(failures.take()).isSameAs(failure);
  }

  @Test
  void stopFinishesRunningTaskAndDiscardsAllOthers() throws InterruptedException {
    var finished = new ArrayList<String>();
    var started = new CountDownLatch(1);
    var stopped = new CountDownLatch(1);
    thread.execute(() -> {
      started.countDown();
      Threads.await(stopped);
      finished.add(Thread.interrupted() ? "interrupted" : "running");
    });
    thread.execute(() -> finished.add("due"));
    var _ = thread.schedule(Duration.ofDays(1), () -> finished.add("delayed"));
    started.await();

    thread.stop();
    thread.execute(() -> finished.add("late"));
    stopped.countDown();
    thread.join();

    assertThat(finished).containsExactly("running");
  }
}
