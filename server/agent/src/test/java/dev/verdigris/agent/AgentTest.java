package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.config.Config;
import dev.verdigris.model.InvariantViolation;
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
  void whatKeepsANodeFromStartingIsSaidWithTheKeyToChange(String line, @TempDir Path folder)
      throws Exception {
    Files.createFile(folder.resolve("file"));
    assertThatThrownBy(() -> start(folder, line.formatted(folder)))
        .isInstanceOf(AgentException.class)
        .hasMessageContaining(line.substring(0, line.indexOf(' ')));
  }

  @Test
  void whereItCannotWriteIsSaid(@TempDir Path folder) throws Exception {
    Files.createDirectories(folder.resolve("subscriptions/live.db"));
    assertThatThrownBy(() -> start(folder, "admin.uds_path = '" + folder + "/admin.sock'"))
        .isInstanceOf(AgentException.class)
        .hasMessageContainingAll("cannot write", folder + "/subscriptions");
  }

  @Test
  @Timeout(60)
  void aFalseInvariantStopsTheNodeOnWhicheverThreadItIs(@TempDir Path folder) throws Exception {
    try (Agent agent = start(folder, "admin.uds_path = '" + folder + "/admin.sock'")) {
      agent.threadDied(Thread.currentThread(), new InvariantViolation("one is two"));
      agent.awaitFailure();
    }
  }

  private static Agent start(Path folder, String line) throws AgentException, InterruptedException {
    return Agent.start(
        Config.parse(
            """
            db.path = '%s/state.db'
            api.bind_addr = '127.0.0.1:0'
            gossip.bind_addr = '127.0.0.1:0'
            gossip.plaintext = true
            """
                    .formatted(folder)
                + line,
            "test",
            Map.of()));
  }
}
