package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests transactions that are too large for the heap, in the child process [SmallHeap].
class SmallHeapTest {
  @Test
  @Tag("long")
  void smallHeapMergesAndRelaysLargeVersionButRejectsOversizedWrite(@TempDir Path directory)
      throws Exception {
    String classes =
        System.getProperty("java.class.path")
            + File.pathSeparator
            + System.getProperty("jdk.module.path", "");
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-Xmx32m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes,
                SmallHeap.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

      assertThat(output)
          .contains(
              "merged " + SmallHeap.ROWS,
              "relayed " + SmallHeap.ROWS,
              "more rows than this node's heap allows",
              "remaining " + SmallHeap.ROWS);
      assertThat(child.waitFor()).as(output).isZero();
    } finally {
      child.destroyForcibly();
    }
  }
}
