package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.config.Config;
import dev.verdigris.model.ActorId;
import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests a failed `fsync`, after which the disk may have lost transactions that peers have already
/// received.
@Timeout(60)
class FailedSyncTest {
  @TempDir private Path folder;

  private Agent start() throws AgentException, InterruptedException {
    return Agent.start(
        Config.parse(
            """
            db.path = '%1$s/state.db'
            db.schema_paths = ['%1$s/schema.sql']
            api.bind_addr = '127.0.0.1:0'
            gossip.bind_addr = '127.0.0.1:0'
            gossip.plaintext = true
            admin.uds_path = '%1$s/admin.sock'
            """
                .formatted(folder),
            "test",
            Map.of()));
  }

  private ActorId failSync(boolean atTheEnd)
      throws AgentException, InterruptedException, IOException {
    Files.writeString(
        folder.resolve("schema.sql"), "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);");
    try (Agent agent = start()) {
      agent.store().transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (1)"));
      LostWrites.begin(folder.resolve("state.db-wal"));
      if (!atTheEnd) {
        agent.awaitFailure();
      }
      return agent.actor();
    }
  }

  private void assertReplacedOnce(ActorId former) throws AgentException, InterruptedException {
    ActorId fresh;
    try (Agent agent = start()) {
      fresh = agent.actor();
      assertThat(fresh).isNotEqualTo(former);
    }
    try (Agent agent = start()) {
      assertThat(agent.actor()).isEqualTo(fresh);
    }
  }

  @Test
  void endsTheNodeAndItsActor() throws Exception {
    assertReplacedOnce(failSync(false));
  }

  @Test
  void endsTheActorAlsoIfItIsTheLastOfANodeThatIsStopped() throws Exception {
    assertReplacedOnce(failSync(true));
  }
}
