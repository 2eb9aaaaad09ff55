package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WorkerPoolTest {
  @Test
  void workerRetriesAfterResourceCreationFails() {
    var tries = new AtomicInteger();
    try (var pool =
        new WorkerPool<WorkerPool.Resources>(
            "worker",
            1,
            () -> {
              if (tries.incrementAndGet() == 1) {
                throw new IllegalStateException("the disk is full");
              }
              return () -> {};
            })) {
      assertThat(pool.<Integer>call(_ -> tries.get())).isEqualTo(2);
    }
  }

  @Test
  void poolStartsAThreadOnlyWhenItGetsAJob() {
    var created = new AtomicInteger();
    try (var pool =
        new WorkerPool<WorkerPool.Resources>(
            "worker",
            4,
            () -> {
              created.incrementAndGet();
              return () -> {};
            })) {
      assertThat(pool.<Boolean>call(_ -> true)).isTrue();
    }
    assertThat(created).hasValue(1);
  }
}
