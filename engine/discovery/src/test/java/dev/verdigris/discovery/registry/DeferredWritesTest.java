package dev.verdigris.discovery.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.environment.ManualQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeferredWritesTest {
  private final ManualQueue queue = new ManualQueue();
  private final List<String> written = new ArrayList<>();
  private final DeferredWrites writes =
      new DeferredWrites(queue, queue::now, written::add, _ -> {});

  @BeforeEach
  void flap() {
    for (int i = 0; i < 10; i++) {
      writes.checkChanged("a");
    }
  }

  @Test
  void flappingCheckIsWrittenAfterItSettlesAndDelaysNoOther() {
    writes.checkChanged("b");

    queue.advance(Duration.ofMillis(100));
    assertThat(written).containsExactly("b");
    queue.advance(Duration.ofMillis(200));
    assertThat(written).containsExactly("b", "a");
  }

  @Test
  void flushWritesAFlappingCheck() {
    writes.flush();

    assertThat(written).containsExactly("a");
  }
}
