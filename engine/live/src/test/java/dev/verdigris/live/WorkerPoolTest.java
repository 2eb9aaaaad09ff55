package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WorkerPoolTest {
  @Test
  void aThreadWhoseToolsCannotBeMadeTriesAgain() {
    var tries = new AtomicInteger();
    try (var crew =
        new WorkerPool<WorkerPool.Tools>(
            "crew",
            1,
            () -> {
              if (tries.incrementAndGet() == 1) {
                throw new IllegalStateException("the disk is full");
              }
              return () -> {};
            })) {
      assertThat(crew.<Integer>call(_ -> tries.get())).isEqualTo(2);
    }
  }
}
