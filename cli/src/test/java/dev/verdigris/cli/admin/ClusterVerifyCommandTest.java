package dev.verdigris.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.agent.Agent;
import dev.verdigris.cli.Cli;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Setting;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the output and exit codes of `cluster verify` against in-process nodes.
@Tag("long")
class ClusterVerifyCommandTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;

  private Agent start(String name, String bootstrap) throws Exception {
    return Agent.start(
        Config.parse(
            """
            db = { path = '%1$s/%2$s/state.db', schema_paths = ['%1$s/schema.sql'], ddl = 'cluster' }
            api.bind_addr = '127.0.0.1:0'
            gossip = { bind_addr = '127.0.0.1:%4$d', plaintext = true, bootstrap = [%3$s] }
            admin.uds_path = '%1$s/%2$s/admin.sock'
            verify.enabled = false
            """
                .formatted(directory, name, bootstrap, ReservedPort.reserve().number()),
            name,
            Map.of()));
  }

  private Cli verify(int expectedExitCode, String... options) {
    var line =
        new ArrayList<>(
            List.of("--admin-path=" + directory.resolve("a/admin.sock"), "cluster", "verify"));
    line.addAll(List.of(options));
    var cli = new Cli();
    assertThat(cli.execute(line.toArray(String[]::new)))
        .as(cli.out() + cli.err())
        .isEqualTo(expectedExitCode);
    return cli;
  }

  @Test
  void schemaMismatchFailsVerifyAndCheckUntilItsCauseIsRemoved() throws Exception {
    Files.writeString(directory.resolve("schema.sql"), "");
    String[] check = {"--db-path=" + directory.resolve("a/state.db"), "db", "check"};
    try (Agent first = start("a", "");
        Agent second = start("b", "'127.0.0.1:" + first.gossipAddress().getPort() + "'")) {
      execute(first, "CREATE VIEW orders AS SELECT 1");
      execute(second, "CREATE TABLE orders (id INTEGER PRIMARY KEY)");
      await().atMost(TIMEOUT).untilAsserted(() -> verify(3));

      assertThat(verify(3).out()).contains("table orders", "view");
      var cli = new Cli();
      assertThat(cli.execute(check)).isEqualTo(3);
      assertThat(cli.out()).contains("orders", "the cluster's definition cannot be applied");

      execute(first, "DROP VIEW orders");
      await().atMost(TIMEOUT).untilAsserted(() -> verify(0));
      assertThat(new Cli().execute(check)).isZero();
    }
  }

  private static void execute(Agent agent, String sql) {
    URI api = URI.create("http://127.0.0.1:" + agent.apiAddresses().getFirst().getPort());
    new VerdigrisClient(api, null).transact(List.of(Statement.of(sql)), null);
  }

  @Test
  void exitCodeAndOutputShowWhetherRowsDiffer() throws Exception {
    Files.writeString(
        directory.resolve("schema.sql"), "CREATE TABLE t (id TEXT NOT NULL PRIMARY KEY, a TEXT);");
    try (Agent first = start("a", "")) {
      assertThat(verify(4).out()).contains("this node knows no other member");
      assertThat(verify(1, "--table", "u").err()).contains("no replicated table named u");
      execute(first, "INSERT INTO t VALUES ('k' || char(27), 'x')");
      try (Agent _ = start("b", "'127.0.0.1:" + first.gossipAddress().getPort() + "'");
          Connection file = Connection.open(directory.resolve("b/state.db"), OpenMode.READ_WRITE)) {
        file.exec("PRAGMA busy_timeout = 30000");
        file.set(Setting.TRIGGERS, false);
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() ->
                assertThat(verify(0).out())
                    .contains("1 row in 1 table with 1 of 1 peer: no differences found."));
        await()
            .pollInSameThread()
            .atMost(TIMEOUT)
            .until(() -> {
              file.exec("DELETE FROM t");
              return file.changes() == 1;
            });

        assertThat(verify(3).out())
            .containsPattern(
                "table t, key \\('k\\?'\\), on peer 127.0.0.1:\\d+: missing row; repairable")
            .contains("--repair");
        assertThat(verify(0, "--repair", "--json", "--table", "t").out())
            .contains("\"result\": \"repaired\"", "\"kind\": \"missing_row\"");
        assertThat(verify(0, "--json").out()).contains("\"result\": \"equal\"");

        try (Agent _ = start("c", "'127.0.0.1:" + first.gossipAddress().getPort() + "'")) {
          await()
              .atMost(TIMEOUT)
              .untilAsserted(() -> assertThat(verify(0).out()).contains("2 of 2 peers"));
        }
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() ->
                assertThat(verify(0, "--skip-down").out())
                    .contains("1 of 1 peer", "Skipped 1 member that is down."));
        assertThat(verify(4, "--json").out())
            .contains("\"result\": \"incomplete\"", "\"status\": \"unreachable\"");
      }
      assertThat(verify(4).out()).contains("No peer was fully compared");
    }
  }
}
