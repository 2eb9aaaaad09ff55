package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.LiveEvent.Change;
import dev.verdigris.client.LiveEvent.Complete;
import dev.verdigris.client.LiveEvent.Kind;
import dev.verdigris.client.LiveEvent.Start;
import dev.verdigris.client.Position;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests live queries on a real cluster, with the Java client as the subscriber.
@Timeout(120)
class LiveClusterTest {
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a TEXT);";
  private static final Statement QUERY = Statement.of("SELECT id, a FROM t");

  @TempDir Path directory;

  private static URI uri(Agent agent) {
    InetSocketAddress api = agent.apiAddresses().getFirst();
    return URI.create("http://" + api.getAddress().getHostAddress() + ":" + api.getPort());
  }

  private static void write(Agent agent, String sql) {
    new VerdigrisClient(uri(agent), null).transact(List.of(Statement.of(sql)), null);
  }

  private static List<LiveEvent> take(Subscription subscription, int count) {
    var events = new ArrayList<LiveEvent>();
    while (events.size() < count) {
      events.add(subscription.iterator().next());
    }
    return events;
  }

  private static String health(Agent agent) throws Exception {
    try (InputStream response = uri(agent).resolve("/v1/health").toURL().openStream()) {
      return new String(response.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void subscriberReceivesRemoteWritesAndMissesNoneAcrossRestart() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      Position position;
      try (Subscription live = new VerdigrisClient(uri(cluster.agent(0)), null).subscribe(QUERY)) {
        assertThat(take(live, 2)).containsExactly(new Start(List.of("id", "a")), new Complete(0));
        write(cluster.agent(1), "INSERT INTO t VALUES (1, 'x')");
        assertThat(take(live, 1)).containsExactly(new Change(Kind.INSERT, 1, List.of(1L, "x"), 1));
        position = Objects.requireNonNull(live.position());
      }
      cluster.stop(0);
      write(cluster.agent(1), "INSERT INTO t VALUES (2, 'meanwhile')");
      cluster.start(0);
      URI restartedUri = uri(cluster.agent(0));
      try (Subscription live =
          new VerdigrisClient(restartedUri, null)
              .subscribe(
                  QUERY,
                  StreamOptions.DEFAULT.from(
                      new Position(restartedUri, position.subscription(), 1)))) {
        assertThat(take(live, 1))
            .containsExactly(new Change(Kind.INSERT, 2, List.of(2L, "meanwhile"), 2));
      }
    }
  }

  @Test
  void healthReportsMemberCountAndReplicationLag() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      // Only changes that arrive after the node has caught up count.
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> {
            write(cluster.agent(1), "INSERT OR REPLACE INTO t VALUES (1, 'x')");
            return !health(cluster.agent(0)).contains("\"p99_lag\":null");
          });
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(health(cluster.agent(0)))
                  .matches(
                      "\\{\"response\":\\{"
                          + "\"health\":\"well\",\"gaps\":0,\"members\":1,"
                          + "\"p99_lag\":[0-9.e-]+,\"queue_size\":0,"
                          + "\"behind_seconds\":0.0,\"peers_behind\":\\[.*],"
                          + "\"disk_free_bytes\":\\d+,\"disk_nearly_full\":(true|false),"
                          + "\"problems\":\\[]}}\n"));
    }
  }
}
