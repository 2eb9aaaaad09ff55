package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.nodes.Ports;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks that maintenance operations on a three-node cluster lose no acknowledged write while
/// clients write to all nodes.
@Order(1)
@Timeout(300)
@Tag("long")
class OperationsUnderLoadTest {
  private static final int NODES = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final Agent[] agents = new Agent[NODES];
  private final AtomicLong nextId = new AtomicLong(1);
  private List<Ports> ports = List.of();
  private List<VerdigrisClient> clients = List.of();

  @BeforeEach
  void start() throws Exception {
    Files.writeString(
        directory.resolve("schema.sql"), "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);");
    ports = Ports.reserve(NODES);
    clients =
        ports.stream()
            .map(port -> new VerdigrisClient(URI.create("http://127.0.0.1:" + port.api()), null))
            .toList();
    for (int node = 0; node < NODES; node++) {
      writeConfig(node);
      start(node);
    }
  }

  private void writeConfig(int node) throws IOException {
    Files.createDirectory(directory.resolve("" + node));
    Files.writeString(
        config(node),
        """
        db.path = '%1$s/%2$d/state.db'
        db.schema_paths = ['%1$s/schema.sql']
        api.bind_addr = '127.0.0.1:%3$d'
        gossip.bind_addr = '127.0.0.1:%4$d'
        gossip.plaintext = true
        gossip.bootstrap = [%5$s]
        admin.uds_path = '%1$s/%2$d/admin.sock'
        """
            .formatted(
                directory,
                node,
                ports.get(node).api(),
                ports.get(node).gossip(),
                ports.stream()
                    .map(other -> "'127.0.0.1:" + other.gossip() + "'")
                    .collect(Collectors.joining(", "))));
  }

  private Path config(int node) {
    return directory.resolve(node + "/config.toml");
  }

  private void start(int node) throws AgentException, InterruptedException {
    agents[node] = Agent.start(Config.load(config(node), Map.of()));
  }

  @AfterEach
  void stop() {
    for (Agent agent : agents) {
      agent.close();
    }
  }

  private String command(int node, String name, Path file) {
    var cli = new Cli();
    assertThat(cli.execute(name, file.toString(), "--config", config(node).toString()))
        .as(cli.err())
        .isZero();
    return cli.out();
  }

  private Set<Long> rows(int node) {
    var ids = new HashSet<Long>();
    clients
        .get(node)
        .query(
            Statement.of("SELECT id FROM t"),
            null,
            new RowSink() {
              @Override
              public void columns(List<String> names) {}

              @Override
              public void row(List<@Nullable Object> values) {
                ids.add((Long) values.getFirst());
              }
            });
    return ids;
  }

  private void awaitEverywhere(Set<Long> expected) {
    for (int node = 0; node < NODES; node++) {
      int nodeIndex = node;
      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(rows(nodeIndex)).isEqualTo(expected));
    }
  }

  /// Waits until more writes are acknowledged, which shows that the load continues.
  private static void awaitMoreWrites(Writers writers) {
    int before = writers.count();
    await().atMost(TIMEOUT).until(() -> writers.count() >= before + 40);
  }

  @Test
  void rollingRestartLosesNoWrites() throws Exception {
    var writers = new Writers(clients, nextId);
    try (writers) {
      for (int node = 0; node < NODES; node++) {
        awaitMoreWrites(writers);
        agents[node].close();
        awaitMoreWrites(writers);
        start(node);
        Set<Long> written = writers.acknowledged();
        int started = node;
        await().atMost(TIMEOUT).until(() -> rows(started).containsAll(written));
      }
    }
    awaitEverywhere(writers.acknowledged());
  }

  @Test
  void restoreLosesNoWritesAndReseedRollsClusterBack() throws Exception {
    Path backup = directory.resolve("backup.db");
    var writers = new Writers(clients, nextId);
    Set<Long> beforeBackup;
    try (writers) {
      awaitMoreWrites(writers);
      beforeBackup = writers.acknowledged();
      int node = 0;
      await().atMost(TIMEOUT).until(() -> rows(node).containsAll(beforeBackup));
      command(0, "backup", backup);
      awaitMoreWrites(writers);
      agents[1].close();
      command(1, "restore", backup);
      start(1);
      awaitMoreWrites(writers);
    }
    awaitEverywhere(writers.acknowledged());

    stop();
    for (int node = 0; node < NODES; node++) {
      command(node, "reseed", backup);
    }
    for (int node = 0; node < NODES; node++) {
      start(node);
    }
    Set<Long> rows = rows(0);
    assertThat(rows).containsAll(beforeBackup).hasSizeLessThan(writers.count());
    awaitEverywhere(rows);
    var later = new Writers(clients, nextId);
    try (later) {
      awaitMoreWrites(later);
    }
    rows.addAll(later.acknowledged());
    awaitEverywhere(rows);
  }
}
