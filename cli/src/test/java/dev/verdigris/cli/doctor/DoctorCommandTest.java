package dev.verdigris.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.agent.Agent;
import dev.verdigris.cli.Cli;
import dev.verdigris.config.Config;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `doctor` against a real node, with each fault caused as it would be in production.
@Tag("long")
class DoctorCommandTest {
  @TempDir private Path directory;
  private Path config;
  private Agent agent;

  @BeforeEach
  void start() throws Exception {
    Files.writeString(
        directory.resolve("schema.sql"),
        "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a TEXT);");
    config = directory.resolve("config.toml");
    writeConfig("127.0.0.1:0", "first");
    agent = Agent.start(Config.load(config, Map.of()));
    writeConfig("127.0.0.1:" + agent.apiAddresses().getFirst().getPort(), "first");
  }

  @AfterEach
  void stop() {
    agent.close();
  }

  private void writeConfig(String api, String token) throws IOException {
    Files.writeString(
        config,
        """
        db.path = '%1$s/state.db'
        db.schema_paths = ['%1$s/schema.sql']
        api.bind_addr = '%2$s'
        api.authorization = { bearer-token = '%3$s' }
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        admin.uds_path = '%1$s/admin.sock'
        """
            .formatted(directory, api, token));
  }

  private void assertFound(int exitCode, String... texts) {
    var cli = new Cli();
    assertThat(cli.execute("doctor", "--config", config.toString()))
        .as(cli.out())
        .isEqualTo(exitCode);
    assertThat(cli.out()).contains(texts);
  }

  @Test
  void reportsNoFaultsForHealthyNode() {
    assertFound(0, "notice: the node has no known peers");
  }

  @Test
  void showsMemoryAndReportsABudgetThatExceedsTheLimit() throws Exception {
    Files.writeString(config, Files.readString(config) + "limits.memory_mib = 99999999\n");
    assertThat(new Cli().execute("reload", "--config", config.toString())).isZero();
    assertFound(0, "notice: the heap (", "exceed the memory limit of", "Memory in MiB", "  heap ");
  }

  @Test
  void reportsLocalTable() {
    var cli = new Cli();
    String sql = "INSERT INTO t VALUES (1, 'a'); CREATE TABLE notes (a)";
    assertThat(cli.execute("exec", "--config", config.toString(), sql)).isZero();
    assertThat(cli.out()).containsSubsequence("Rows affected: 1", "Rows affected: 0");

    assertFound(0, "1 table exists only on this node: notes\n");
  }

  @Test
  void reportsAWriteThatAConcurrentOneHasDiscarded() throws Exception {
    Path otherConfig = writePeerConfig("");
    run("exec", "INSERT INTO t VALUES (1, 'loser')");
    try (Agent other = Agent.start(Config.load(otherConfig, Map.of()))) {
      String api = "127.0.0.1:" + other.apiAddresses().getFirst().getPort();
      run("exec", "--api-addr", api, "INSERT INTO t VALUES (1, 'winner')");
    }
    assertThat(run("doctor")).doesNotContain("discarded");

    try (Agent _ = join(otherConfig)) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertFound(0, "notice: 1 value was discarded in the last hour"));
      assertThat(run("db", "conflicts", "--table"))
          .containsPattern("discarded +t +1 +a +loser +overwrite: winner");
    }
  }

  @Test
  void reportsMissingBackupsUntilAnotherNodeMakesOne() throws Exception {
    assertFound(0, "notice: the cluster has no recent backup");
    try (Agent _ =
        join(writePeerConfig("db.default_backup_folder = '" + directory + "/backups'"))) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(run("doctor")).doesNotContain("backup"));
    }
  }

  private Path writePeerConfig(String settings) throws IOException {
    String text =
        Files.readString(config)
            .replace("state.db", "peer.db")
            .replace("admin.sock", "peer.sock")
            .replaceAll("127.0.0.1:\\d+", "127.0.0.1:0");
    return Files.writeString(directory.resolve("peer.toml"), text + settings);
  }

  private Agent join(Path peerConfig) throws Exception {
    String address = "127.0.0.1:" + agent.gossipAddress().getPort();
    return Agent.start(Config.load(peerConfig, Map.of("VERDIGRIS__GOSSIP__BOOTSTRAP", address)));
  }

  private String run(String... command) {
    var cli = new Cli();
    String[] arguments =
        Stream.concat(Stream.of("--config", config.toString()), Stream.of(command))
            .toArray(String[]::new);
    assertThat(cli.execute(arguments)).as(cli.out() + cli.err()).isZero();
    return cli.out();
  }

  @Test
  void unreachableBackupStoreIsNotReportedAsAStoppedNode() throws Exception {
    String store =
        """
        backup.s3.bucket = 'b'
        backup.s3.endpoint = 'http://127.0.0.1:%d'
        backup.s3.access_key_id = 'id'
        backup.s3.secret_access_key = 'secret'
        """
            .formatted(ReservedPort.reserve().number());
    agent.close();
    writeConfig("127.0.0.1:" + ReservedPort.reserve().number(), "first");
    Files.writeString(config, Files.readString(config) + store);
    agent = Agent.start(Config.load(config, Map.of()));
    var cli = new Cli();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          cli.execute("doctor", "--config", config.toString());
          return cli.out().contains("cannot list the backups") || cli.out().contains("socket");
        });
    assertThat(cli.out()).contains("cannot list the backups").doesNotContain("start the node");
  }

  @Test
  void reportsStoppedNode() {
    agent.close();
    assertFound(3, "cannot reach the admin socket", "start the node");
  }

  @Test
  void reportsInvalidConfiguration() throws Exception {
    Files.writeString(config, "db.path = 3\n");
    assertFound(3, "fault: ", "gossip.bind_addr", "config check");
  }

  @Test
  void reportsRejectedToken() throws Exception {
    writeConfig("127.0.0.1:" + agent.apiAddresses().getFirst().getPort(), "second");
    assertFound(3, "rejected the token");
  }

  @Test
  void reportsWriteLockHeldByAnotherProgram() {
    try (Connection other = open()) {
      other.exec("BEGIN IMMEDIATE");
      assertFound(3, "does not accept writes", "database is locked", "another program has locked");
    }
  }

  @Test
  void reportsRowsWrittenDirectlyToDatabaseFile() {
    try (Connection other = open()) {
      other.exec(
          "CREATE TEMP TABLE kept AS SELECT name, sql FROM sqlite_schema"
              + " WHERE type = 'trigger' AND tbl_name = 't'");
      other.exec("PRAGMA writable_schema = ON");
      other.exec("DELETE FROM sqlite_schema WHERE type = 'trigger' AND tbl_name = 't'");
    }
    try (Connection other = open()) {
      other.exec("INSERT INTO t VALUES (1, 'direct write')");
    }
    assertFound(3, "the database is inconsistent", "modified the file directly");
  }

  private Connection open() {
    return Connection.open(directory.resolve("state.db"), OpenMode.READ_WRITE_CREATE);
  }
}
