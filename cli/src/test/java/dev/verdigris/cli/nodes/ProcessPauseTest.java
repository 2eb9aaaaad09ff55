package dev.verdigris.cli.nodes;

import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProcessPauseTest {
  private static boolean isStopped(Process process) throws IOException {
    Process ps = new ProcessBuilder("ps", "-o", "stat=", "-p", "" + process.pid()).start();
    return new String(ps.getInputStream().readAllBytes(), StandardCharsets.UTF_8).contains("T");
  }

  @Test
  void processIsStoppedUntilThePauseIsClosed() throws IOException {
    Process process = new ProcessBuilder("cat").start();
    try {
      try (var _ = ProcessPause.of(process.pid())) {
        await().atMost(Duration.ofMinutes(1)).until(() -> isStopped(process));
      }
      await().atMost(Duration.ofMinutes(1)).until(() -> process.isAlive() && !isStopped(process));
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void pauseOfAnExitedProcessFails() throws IOException, InterruptedException {
    Process process = new ProcessBuilder("true").start();
    process.waitFor();

    assertThatIOException()
        .isThrownBy(() -> ProcessPause.of(process.pid()))
        .withMessageStartingWith("cannot stop process " + process.pid());
  }
}
