package dev.verdigris.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.agent.Agent;
import dev.verdigris.cli.Cli;
import dev.verdigris.config.Config;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the `sync` subcommands against an in-process node whose database records versions 1, 4 and
/// 5 of another actor, with a gap at 2 and 3.
class SyncCommandTest {
  private static final String OTHER_ACTOR = "11111111-1111-4111-8111-111111111111";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private Agent agent;

  @BeforeEach
  void startNodeWithGap() throws Exception {
    Config config =
        Config.parse(
            """
            db.path = '%1$s/state.db'
            api.bind_addr = '127.0.0.1:0'
            gossip.bind_addr = '127.0.0.1:0'
            gossip.plaintext = true
            admin.uds_path = '%1$s/admin.sock'
            """
                .formatted(directory),
            "test",
            Map.of());
    Agent.start(config).close();
    modifyDatabase(
        """
        INSERT INTO __vg_site VALUES (1, x'%s');
        INSERT INTO __vg_book VALUES (1, 5);
        INSERT INTO __vg_gap VALUES (1, 2, 3);
        """
            .formatted(OTHER_ACTOR.replace("-", "")));
    agent = Agent.start(config);
  }

  @AfterEach
  void stopNode() {
    agent.close();
  }

  @Test
  void generatePrintsHeadsAndGaps() {
    assertThat(syncState())
        .contains(
            "\"heads\":{\"" + OTHER_ACTOR + "\":5}",
            "\"need\":{\"" + OTHER_ACTOR + "\":[{",
            "\"start\":2",
            "\"end\":3");
  }

  @Test
  void lagCountsMissingVersionsInTotalAndPerActor() {
    String lag = sync(0, "lag").out();

    assertThat(lag).contains(OTHER_ACTOR);
    assertThat(lag.lines()).filteredOn(line -> line.contains("\"versions\": 2,")).hasSize(2);
  }

  @Test
  void consistencyCheckFailsUntilReconcileReloadsVersionVector() {
    assertThat(sync(0, "check-bookie-consistency").out()).contains("\"ok\": true");

    modifyDatabase("UPDATE __vg_book SET head = 9 WHERE site = 1");
    assertThat(sync(1, "check-bookie-consistency").out()).contains("\"ok\": false", OTHER_ACTOR);
    assertThat(syncState()).contains(OTHER_ACTOR + "\":5");

    sync(0, "reconcile-gaps");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(syncState()).contains(OTHER_ACTOR + "\":9"));
    assertThat(sync(0, "check-bookie-consistency").out()).contains("\"ok\": true");
  }

  @Test
  void processBufferedChangesAcceptsReceivedVersionAndRejectsMissingOne() {
    assertThat(sync(0, "process-buffered-changes", OTHER_ACTOR, "4").out()).contains("version 4");
    assertThat(sync(1, "process-buffered-changes", OTHER_ACTOR, "2").err()).contains("version 2");
  }

  /// Returns the output of `sync generate` without whitespace.
  private String syncState() {
    return sync(0, "generate").out().replaceAll("\\s", "");
  }

  private Cli sync(int expectedExitCode, String... arguments) {
    var line = new String[arguments.length + 2];
    line[0] = "--admin-path=" + directory.resolve("admin.sock");
    line[1] = "sync";
    System.arraycopy(arguments, 0, line, 2, arguments.length);
    var cli = new Cli();
    assertThat(cli.execute(line)).as(cli.err()).isEqualTo(expectedExitCode);
    return cli;
  }

  /// Writes to the database file directly, so that a running node does not learn of the change.
  private void modifyDatabase(String sql) {
    try (Connection connection =
        Connection.open(directory.resolve("state.db"), OpenMode.READ_WRITE_CREATE)) {
      connection.exec("PRAGMA busy_timeout = 30000");
      connection.exec(sql);
    }
  }
}
