package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.admin.ApplyActions;
import dev.verdigris.admin.ApplyActions.Count;
import dev.verdigris.client.AdminClient;
import dev.verdigris.config.Config;
import dev.verdigris.store.Deadline;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the admin command that applies pending constraint actions.
class ApplyActionsTest {
  @TempDir private Path directory;

  @Test
  void dryRunCountsOrphansAndARunDeletesThoseThatNothingReferences() throws Exception {
    try (Agent agent = startWithOrphans("")) {
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> apply("parent", false).isEmpty());

      assertThat(apply(null, true))
          .containsExactly(new Count("child", "parent", "ON DELETE CASCADE", 2, 0));
      assertThat(apply("child", false))
          .containsExactly(new Count("child", "parent", "ON DELETE CASCADE", 2, 1));
      assertThat(agent.store().conflictCount()).isOne();
      assertThatThrownBy(() -> apply("typo", false))
          .hasMessageContaining("there is no replicated table 'typo'");
    }
  }

  @Test
  void nodeThatHasNotCaughtUpRejectsTheCommand() throws Exception {
    try (var silentPeer = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        Agent agent = startWithOrphans("'127.0.0.1:" + silentPeer.getLocalPort() + "'")) {
      assertThatThrownBy(() -> apply(null, false)).hasMessageContaining("has not caught up");
      assertThat(agent.store().conflictCount()).isEqualTo(2);
    }
  }

  private Agent startWithOrphans(String bootstrap) throws Exception {
    Files.writeString(
        directory.resolve("schema.sql"),
        """
        CREATE TABLE parent (id INTEGER PRIMARY KEY);
        CREATE TABLE child (id INTEGER PRIMARY KEY, parent INTEGER REFERENCES parent ON DELETE CASCADE);
        CREATE TABLE grandchild (id INTEGER PRIMARY KEY, child INTEGER REFERENCES child);
        """);
    String config =
        """
        db.path = '%1$s/state.db'
        db.schema_paths = ['%1$s/schema.sql']
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.bootstrap = [%2$s]
        gossip.plaintext = true
        admin.uds_path = '%1$s/admin.sock'
        """;
    Agent agent =
        Agent.start(Config.parse(config.formatted(directory, bootstrap), "test", Map.of()));
    agent
        .store()
        .transact(
            Deadline.NONE,
            session -> {
              session.execute("PRAGMA foreign_keys = OFF");
              session.execute("INSERT INTO child VALUES (1, 9), (2, 9)");
              return session.execute("INSERT INTO grandchild VALUES (1, 2)");
            });
    return agent;
  }

  private List<Count> apply(@Nullable String table, boolean isDryRun) {
    var counts = new ArrayList<Count>();
    try (AdminClient admin = AdminClient.connect(directory.resolve("admin.sock"))) {
      new ApplyActions(table, isDryRun)
          .send(
              admin,
              _ -> {},
              reply ->
                  ((List<?>) Objects.requireNonNull(reply))
                      .forEach(each -> counts.add(Count.fromJson(each))));
    }
    return counts;
  }
}
