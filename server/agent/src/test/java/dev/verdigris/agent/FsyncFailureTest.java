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
class FsyncFailureTest {
  @TempDir private Path directory;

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
                .formatted(directory),
            "test",
            Map.of()));
  }

  private ActorId failFsync(boolean duringShutdown)
      throws AgentException, InterruptedException, IOException {
    Files.writeString(
        directory.resolve("schema.sql"), "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);");
    try (Agent agent = start()) {
      agent.store().transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (1)"));
      FailingDisk.failWritesTo(directory.resolve("state.db-wal"));
      if (!duringShutdown) {
        agent.awaitFailure();
      }
      return agent.actor();
    }
  }

  private void assertActorReplacedOnce(ActorId oldActor)
      throws AgentException, InterruptedException {
    ActorId newActor;
    try (Agent agent = start()) {
      newActor = agent.actor();
      assertThat(newActor).isNotEqualTo(oldActor);
    }
    try (Agent agent = start()) {
      assertThat(agent.actor()).isEqualTo(newActor);
    }
  }

  @Test
  void fsyncFailureStopsNodeAndRetiresItsActor() throws Exception {
    assertActorReplacedOnce(failFsync(false));
  }

  @Test
  void fsyncFailureDuringShutdownRetiresActor() throws Exception {
    assertActorReplacedOnce(failFsync(true));
  }
}
