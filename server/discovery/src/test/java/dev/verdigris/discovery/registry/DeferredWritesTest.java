package dev.verdigris.discovery.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.concurrent.Worker;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeferredWritesTest {
  private final Worker worker = new Worker("registry");
  private final BlockingQueue<String> written = new LinkedBlockingQueue<>();
  private final DeferredWrites writes = new DeferredWrites(worker, written::add, _ -> {});

  @AfterEach
  void stop() {
    worker.close(() -> {});
  }

  @Test
  void flappingCheckIsWrittenAfterItSettlesAndDelaysNoOther() throws Exception {
    worker.run(
        () -> {
          for (int i = 0; i < 10; i++) {
            writes.checkChanged("a");
          }
          writes.checkChanged("b");
        });

    assertThat(written.poll(1, TimeUnit.MINUTES)).isEqualTo("b");
    assertThat(written.poll(1, TimeUnit.MINUTES)).isEqualTo("a");
  }

  @Test
  void flushWritesAFlappingCheck() {
    worker.run(
        () -> {
          for (int i = 0; i < 10; i++) {
            writes.checkChanged("a");
          }
          writes.flush();

          assertThat(written).containsExactly("a");
        });
  }
}
