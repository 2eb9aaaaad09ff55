package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpoolTest {
  private static final int ROUNDS = 20;

  @Test
  void aLargeRowBehindASmallOneIsNotKeptBack(@TempDir Path folder)
      throws IOException, InterruptedException {
    var space = new SpillSpace(folder, 1L << 30, 4L << 30);
    var large = new byte[Spool.CHUNK_BYTES + 1];
    for (int round = 0; round < ROUNDS; round++) {
      try (var spool = new Spool(space, 0)) {
        spool.append(new byte[1], 1);
        Thread taker =
            Thread.ofPlatform()
                .start(
                    () -> {
                      for (int taken = 0; taken <= large.length; ) {
                        byte[] part = spool.take(() -> false);
                        taken += part == null ? 0 : part.length;
                      }
                    });
        while (taker.getState() == Thread.State.RUNNABLE) {
          Thread.onSpinWait(); // until it waits for more to join the first
        }
        spool.append(large, large.length);
        assertThat(taker.join(Duration.ofSeconds(60))).isTrue();
      }
    }
  }
}
