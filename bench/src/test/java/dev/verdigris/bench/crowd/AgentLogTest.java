package dev.verdigris.bench.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentLogTest {
  @Test
  void countsMembersWithAndWithoutAName(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("agent.log"),
            """
            INFO  cluster: member up actor=a address=127.0.0.1:1
            INFO  cluster: member up name=member2 actor=b address=127.0.0.1:2
            """);

    assertThat(new AgentLog(file).members()).isEqualTo(2);
  }
}
