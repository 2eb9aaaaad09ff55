package dev.verdigris.agent;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.admin.VerifyClusterRequest;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.node.settings.VerifySettings;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.store.Deadline;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests the comparison of replicas on real nodes whose database files have been altered.
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits for them
class VerifyClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a TEXT);";
  private static final VerifySettings OFF =
      new VerifySettings(false, false, Duration.ofSeconds(1), 1);

  @TempDir Path directory;

  private static void write(Agent agent, String sql) {
    agent.store().transact(Deadline.NONE, session -> session.execute(sql));
  }

  private static String values(Agent agent) {
    return agent
        .store()
        .<String, RuntimeException>query(
            Deadline.after(TIMEOUT),
            session -> {
              try (var row = session.prepare("SELECT group_concat(a) FROM t")) {
                row.step();
                return String.valueOf(row.columnText(0));
              }
            });
  }

  private static void awaitValues(Agent agent, String expected) {
    await().atMost(TIMEOUT).until(() -> values(agent), expected::equals);
  }

  private static void awaitPeers(Agent agent, int count) {
    await().atMost(TIMEOUT).until(() -> agent.node().protocolStats().peers() == count);
  }

  private static boolean isDivergent(Agent agent) {
    return agent.node().problems().has(ProblemCode.DIVERGENCE);
  }

  private void alterWhileStopped(TestCluster cluster, int node) throws Exception {
    cluster.stop(node);
    try (Connection file =
        Connection.open(directory.resolve(node + "/db.sqlite"), OpenMode.READ_WRITE)) {
      file.set(Setting.TRIGGERS, false);
      file.exec("UPDATE t SET a = 'wrong' WHERE id = 1");
    }
    cluster.start(node);
    cluster.agent(node).node().verifier().reconfigure(OFF);
  }

  private Map<?, ?> verify(int node, @Nullable String table, boolean repair) {
    try (AdminClient admin = AdminClient.connect(directory.resolve(node + "/admin.sock"))) {
      return (Map<?, ?>)
          Objects.requireNonNull(new VerifyClusterRequest(table, repair).send(admin).getLast());
    }
  }

  @Test
  @Tag("long")
  void backgroundPassRepairsAnAlteredValueAndLiveQueriesSeeIt() throws Exception {
    try (var cluster = new TestCluster(3, directory, SCHEMA)) {
      cluster.agent(0).node().verifier().reconfigure(OFF);
      cluster.agent(2).node().verifier().reconfigure(OFF);
      write(cluster.agent(0), "INSERT INTO t VALUES (1, 'right')");
      awaitValues(cluster.agent(1), "right");
      awaitValues(cluster.agent(2), "right");
      alterWhileStopped(cluster, 1);
      Agent altered = cluster.agent(1);
      awaitPeers(altered, 2);
      InetSocketAddress api = altered.apiAddresses().getFirst();
      var client =
          new VerdigrisClient(
              URI.create("http://" + api.getAddress().getHostAddress() + ":" + api.getPort()),
              null);
      try (Subscription live = client.subscribe(Statement.of("SELECT a FROM t"))) {
        var events = live.iterator();
        LiveEvent event = events.next();
        while (!(event instanceof LiveEvent.Complete)) {
          event = events.next();
        }

        altered
            .node()
            .verifier()
            .reconfigure(new VerifySettings(true, true, Duration.ofSeconds(1), 100));

        assertThat(events.next())
            .isEqualTo(new LiveEvent.Change(LiveEvent.Kind.UPDATE, 1, List.of("right"), 1));
      }
      assertThat(verify(1, "T", false).get("result")).isEqualTo("equal");
      assertThat(altered.node().verifier().stats().rowsRepaired()).isEqualTo(1);
      assertThat(isDivergent(altered)).isFalse();
      assertThatThrownBy(() -> verify(1, "missing", false))
          .hasMessageContaining("no replicated table named missing");
    }
  }

  @Test
  @Tag("long")
  void undecidedValueIsReportedAcrossRestartsAndWithheldUntilItIsWritten() throws Exception {
    try (var cluster = new TestCluster(3, directory, SCHEMA)) {
      cluster.stop(2);
      write(cluster.agent(0), "INSERT INTO t VALUES (1, 'right')");
      write(cluster.agent(0), "INSERT INTO t VALUES (2, 'other')");
      awaitValues(cluster.agent(1), "right,other");
      alterWhileStopped(cluster, 1);
      awaitPeers(cluster.agent(1), 1);

      Map<?, ?> report = verify(1, null, true);
      assertThat(report.get("result")).isEqualTo("different");
      assertThat(requireNonNull(report.get("differences")).toString())
          .contains("table=t, key=(1), columns=[a], kind=altered_value, outcome=undecided");
      await().atMost(TIMEOUT).until(() -> isDivergent(cluster.agent(0)));
      cluster.stop(1);
      cluster.start(1);
      assertThat(isDivergent(cluster.agent(1))).isTrue();
      assertThat(cluster.agent(1).node().verifier().allowsSnapshots()).isFalse();

      cluster.start(2);
      awaitValues(cluster.agent(2), "other");

      write(cluster.agent(1), "UPDATE t SET a = 'right' WHERE id = 1");
      await()
          .atMost(TIMEOUT)
          .until(() -> !isDivergent(cluster.agent(0)) && !isDivergent(cluster.agent(1)));
      awaitValues(cluster.agent(2), "right,other");
      assertThat(cluster.agent(1).node().verifier().allowsSnapshots()).isTrue();
    }
  }
}
