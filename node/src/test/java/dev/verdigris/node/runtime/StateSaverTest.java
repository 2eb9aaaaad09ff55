package dev.verdigris.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StateSaverTest {
  /// A call of the store, which lasts until the test decides its outcome.
  private record Attempt(String value, Thread thread, CompletableFuture<Runnable> outcome) {
    void succeed() {
      outcome.complete(() -> {});
    }

    void fail(RuntimeException failure) {
      outcome.complete(() -> {
        throw failure;
      });
    }
  }

  private final BlockingQueue<Attempt> attempts = new LinkedBlockingQueue<>();
  private final StateSaver<String> saver = new StateSaver<>("state", this::store, Duration.ZERO);

  @Test
  void failedSaveIsRetriedWithTheLatestValue() throws InterruptedException {
    saver.save("first");
    expect("first").fail(SqliteException.error("database or disk is full"));
    Attempt retry = expect("first");

    saver.save("second");
    retry.fail(new StoreException(StoreException.Reason.BUSY, "the queue is full"));

    expect("second").succeed();
    assertThreadEnds(retry);
  }

  @Test
  void onlyTheLatestValueWaitsForAStalledStore() throws InterruptedException {
    saver.save("first");
    Attempt stalled = expect("first");

    saver.save("second");
    saver.save("third");
    stalled.succeed();

    expect("third").succeed();
    assertThreadEnds(stalled);
    saver.save("fourth");
    expect("fourth").succeed();
  }

  @Test
  void closedStoreEndsTheRetries() throws InterruptedException {
    saver.save("first");
    Attempt attempt = expect("first");

    attempt.fail(new StoreException(StoreException.Reason.CLOSED, "the store is closed"));

    assertThreadEnds(attempt);
  }

  private void store(String value) {
    var attempt = new Attempt(value, Thread.currentThread(), new CompletableFuture<>());
    attempts.add(attempt);
    attempt.outcome().join().run();
  }

  private Attempt expect(String value) throws InterruptedException {
    Attempt attempt = attempts.take();
    assertThat(attempt.value()).isEqualTo(value);
    return attempt;
  }

  private void assertThreadEnds(Attempt attempt) throws InterruptedException {
    attempt.thread().join();
    assertThat(attempts).isEmpty();
  }
}
