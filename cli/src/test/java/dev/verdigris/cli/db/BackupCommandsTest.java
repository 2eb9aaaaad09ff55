package dev.verdigris.cli.db;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.Cli;
import dev.verdigris.cli.support.Target;
import dev.verdigris.client.Statement;
import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.store.database.DatabaseCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the backup and restore commands as scripts written for Corrosion use them.
class BackupCommandsTest {
  @TempDir private Path directory;
  private final Cli cli = new Cli();
  private String config = "";

  @BeforeEach
  void configure() throws IOException {
    Files.writeString(
        directory.resolve("t.sql"), "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, x TEXT);");
    config =
        Files.writeString(
                directory.resolve("config.toml"),
                """
                db.path = "%1$s/data/state.db"
                db.schema_paths = ["%1$s/t.sql"]
                api.bind_addr = "127.0.0.1:0"
                gossip.bind_addr = "127.0.0.1:0"
                gossip.plaintext = true
                admin.uds_path = "%1$s/admin.sock"
                """
                    .formatted(directory))
            .toString();
  }

  private Agent start() throws AgentException, InterruptedException {
    return Agent.start(Config.load(Path.of(config), Map.of()));
  }

  private static void exec(Agent agent, String sql) {
    Target.client(agent.apiAddresses().getFirst(), null).transact(List.of(Statement.of(sql)), null);
  }

  private static String rows(Agent agent) {
    var cli = new Cli();
    assertThat(
            cli.execute(
                "--api-addr",
                AddressText.of(agent.apiAddresses().getFirst()),
                "query",
                "SELECT * FROM t ORDER BY id"))
        .as(cli.err())
        .isZero();
    return cli.out();
  }

  private int verdigris(String... arguments) {
    var all = new ArrayList<>(List.of("--config", config));
    all.addAll(List.of(arguments));
    return cli.execute(all.toArray(String[]::new));
  }

  @Test
  void backsUpRunningNodeAndRestoresStoppedNode() throws Exception {
    String backup = directory.resolve("backup.db").toString();
    Path results = directory.resolve("data/subscriptions/state.db/live.db");
    String actor;
    try (Agent agent = start()) {
      actor = agent.actor().toUuidString();
      exec(agent, "INSERT INTO t VALUES (1, 'one')");
      assertThat(verdigris("backup", backup)).isZero();
      assertThat(cli.out()).endsWith("backed up database to " + backup + "\n");
      assertThat(verdigris("backup", backup)).isEqualTo(1);
      assertThat(cli.err()).contains("--force").hasLineCount(1);
      assertThat(verdigris("backup", "--force", backup)).isZero();
      exec(agent, "INSERT INTO t VALUES (2, 'two')");
      Path copy = directory.resolve("a copy.db");
      assertThat(
              verdigris(
                  "db", "lock", "cp '" + directory.resolve("data/state.db") + "' '" + copy + "'"))
          .isZero();
      assertThat(DatabaseCheck.run(copy, (stage, done) -> {}))
          .returns(2L, CheckReport::rows)
          .returns(true, CheckReport::isClean);
      Path samples = directory.resolve("samples");
      assertThat(verdigris("db", "sample-changes", "--out", samples.toString())).isZero();
      assertThat(samples.resolve(agent.actor() + "_2_0.bin")).isNotEmptyFile();
      assertThat(verdigris("db", "lock", "--", "sh", "-c", "exit 7")).isEqualTo(7);
      assertThat(verdigris("restore", backup)).isEqualTo(1);
      assertThat(cli.err()).endsWith("state.db; stop it first\n");
      assertThat(rows(agent)).isEqualTo("1|one\n2|two\n");
    }
    assertThat(verdigris("restore", backup, "--self-actor-id")).isZero();
    assertThat(results).as("subscriptions survive a restore").exists();
    try (Agent agent = start()) {
      assertThat(agent.actor().toUuidString()).isEqualTo(actor);
      assertThat(rows(agent)).isEqualTo("1|one\n2|two\n");
    }
    assertThat(verdigris("restore", backup)).isZero();
    assertThat(verdigris("db", "check")).isZero();
    try (Agent agent = start()) {
      assertThat(agent.actor().toUuidString()).isNotEqualTo(actor);
      assertThat(rows(agent)).isEqualTo("1|one\n");
    }
    assertThat(verdigris("reseed", backup)).isZero();
    assertThat(cli.out()).contains("Note: the node is in cluster 1 now");
    try (Agent agent = start()) {
      assertThat(rows(agent)).isEqualTo("1|one\n");
    }
  }
}
