package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.config.Config;
import dev.verdigris.model.InvariantViolationError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgentTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"db.subscriptions_path = '%s/file/live'", "admin.uds_path = '%s/file/admin.sock'"})
  void startupErrorIncludesTheKeyToChange(String line, @TempDir Path directory) throws Exception {
    Files.createFile(directory.resolve("file"));
    assertThatThrownBy(() -> start(directory, line.formatted(directory)))
        .isInstanceOf(AgentException.class)
        .hasMessageContaining(line.substring(0, line.indexOf(' ')));
  }

  @Test
  void startupErrorIncludesTheUnwritablePath(@TempDir Path directory) throws Exception {
    Files.createDirectories(directory.resolve("subscriptions/state.db/live.db"));
    assertThatThrownBy(() -> start(directory, "admin.uds_path = '" + directory + "/admin.sock'"))
        .isInstanceOf(AgentException.class)
        .hasMessageContainingAll("cannot write", directory + "/subscriptions/state.db");
  }

  @Test
  @Timeout(60)
  void invariantViolationOnAnyThreadFailsTheNode(@TempDir Path directory) throws Exception {
    try (Agent agent = start(directory, "admin.uds_path = '" + directory + "/admin.sock'")) {
      agent.threadDied(Thread.currentThread(), new InvariantViolationError("one is two"));
      agent.awaitFailure();
    }
  }

  private static Agent start(Path directory, String line)
      throws AgentException, InterruptedException {
    return Agent.start(
        Config.parse(
            """
            db.path = '%s/state.db'
            api.bind_addr = '127.0.0.1:0'
            gossip.bind_addr = '127.0.0.1:0'
            gossip.plaintext = true
            """
                    .formatted(directory)
                + line,
            "test",
            Map.of()));
  }
}
