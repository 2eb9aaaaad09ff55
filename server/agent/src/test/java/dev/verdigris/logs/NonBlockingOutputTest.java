package dev.verdigris.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NonBlockingOutputTest {
  private final CompletableFuture<Boolean> stalled = new CompletableFuture<>();
  private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
  private final AtomicLong dropped = new AtomicLong();
  private final ByteArrayOutputStream target =
      new ByteArrayOutputStream() {
        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
          stalled.complete(true);
          resumed.join();
          super.write(bytes, offset, length);
        }
      };
  private final NonBlockingOutput output =
      NonBlockingOutput.start(new PrintStream(target, false, UTF_8), 8, dropped::addAndGet);

  @Test
  void stalledTargetBlocksNoCallerAndDroppedEventsAreCounted() throws IOException {
    output.write("first\n".getBytes(UTF_8));
    stalled.join();
    for (int i = 0; i < 5; i++) {
      output.write(("event " + i + "\n").getBytes(UTF_8));
    }
    output.awaitWritten(Duration.ofMillis(1));

    resumed.complete(true);
    output.awaitWritten(Duration.ofSeconds(50));

    assertThat(target.toString(UTF_8)).isEqualTo("first\nevent 0\n");
    assertThat(dropped).hasValue(4);
  }
}
