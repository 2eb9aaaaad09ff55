package dev.verdigris.http.result;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpoolTest {
  private static final int ROUNDS = 20;

  @Test
  void deliversLargeRowAppendedDuringFlushDelay(@TempDir Path directory)
      throws IOException, InterruptedException {
    var space = new SpillSpace(directory, 1L << 30, 4L << 30);
    var large = new byte[Spool.CHUNK_BYTES + 1];
    for (int round = 0; round < ROUNDS; round++) {
      try (var spool = new Spool(space, 0)) {
        spool.append(new byte[1], 1);
        Thread consumer =
            Thread.ofPlatform()
                .start(() -> {
                  for (int consumed = 0; consumed <= large.length; ) {
                    byte[] part = spool.take(() -> false);
                    consumed += part == null ? 0 : part.length;
                  }
                });
        while (consumer.getState() == Thread.State.RUNNABLE) {
          Thread.onSpinWait(); // Wait until the consumer is in its flush delay.
        }
        spool.append(large, large.length);
        assertThat(consumer.join(Duration.ofSeconds(60))).isTrue();
      }
    }
  }
}
