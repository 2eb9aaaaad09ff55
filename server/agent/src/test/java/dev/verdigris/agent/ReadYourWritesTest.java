package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Position;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Position tokens and `replicas`, through the HTTP API of real nodes.
@Timeout(180)
@Order(1)
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits for them
class ReadYourWritesTest {
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);";
  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final String PATIENT = "timeout=90";
  private static final String HASTY = "timeout=1";

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir private Path directory;

  @AfterEach
  void closeClient() {
    client.shutdownNow();
  }

  @Test
  @Tag("long")
  void readsWithTokensNeverMissAcrossPartitionsAndRestarts() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      for (int id = 1; id <= 50; id++) {
        String token = token(insert(cluster.agent(id % 2), id, ""));
        assertThat(select(cluster.agent(1 - id % 2), id, token, PATIENT).body()).contains(row(id));
      }
      assertThat(insert(cluster.agent(0), 51, "replicas=1&" + PATIENT).statusCode()).isEqualTo(200);
      assertThat(select(cluster.agent(1), 51, "", PATIENT).body()).contains(row(51));
      assertThat(insert(cluster.agent(1), 52, "replicas=all&" + PATIENT).statusCode())
          .isEqualTo(200);
      assertThat(select(cluster.agent(0), 52, "", PATIENT).body()).contains(row(52));

      cluster.partition(List.of(0), List.of(1));
      // On a busy machine, the short timeout can expire before the commit.
      HttpResponse<String> unconfirmed =
          await()
              .atMost(TIMEOUT)
              .until(
                  () -> insert(cluster.agent(0), 53, "replicas=1&" + HASTY),
                  response -> !response.body().contains("\"committed\":false"));
      assertThat(unconfirmed.statusCode()).isEqualTo(504);
      assertThat(unconfirmed.body())
          .contains("\"replication_timeout\"", "only 0 of 1", "\"committed\":true");
      String token = token(unconfirmed);
      assertThat(select(cluster.agent(1), 53, token, HASTY).body())
          .contains("\"position_timeout\"");

      cluster.stop(0);
      cluster.heal();
      cluster.start(0);
      assertThat(select(cluster.agent(0), 53, token, PATIENT).body()).contains(row(53));
      assertThat(select(cluster.agent(1), 53, token, PATIENT).body()).contains(row(53));
    }
  }

  @Test
  @Tag("long")
  void repeatThatChangesNothingWaitsForTheRowItFound() throws Exception {
    String repeat = "[\"INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING\"]";
    try (var cluster = new TestCluster(3, directory, SCHEMA)) {
      cluster.partition(List.of(0, 1), List.of(2));
      String token = token(insert(cluster.agent(0), 1, "replicas=1&" + PATIENT));
      cluster.stop(0);
      cluster.start(0); // The row is now from an earlier epoch, and on node 1 from another actor.
      for (int node = 0; node < 2; node++) {
        assertThat(timedOut(cluster.agent(node), "replicas=2", repeat)).doesNotContain("position");
      }
      timedOut(cluster.agent(1), "replicas=2&after=" + token, "[]");
      assertThat(timedOut(cluster.agent(1), "replicas=2", "[\"REPLACE INTO t VALUES (2)\"]"))
          .containsPattern("\"position\":\"[^\"]+\"");

      cluster.heal();

      String patient = "transactions?replicas=2&" + PATIENT;
      assertThat(post(cluster.agent(0), patient, repeat).statusCode()).isEqualTo(200);
      assertThat(select(cluster.agent(2), 1, "", PATIENT).body()).contains(row(1));
      assertThat(post(cluster.agent(1), patient + "&after=" + token, "[]").body())
          .startsWith("{\"results\":[],");
    }
  }

  /// Node 0 has row 2 from a destroyed node, whose first version no node has.
  @Test
  @Tag("long")
  void partlyUnchangedTransactionWaitsForFoundRowsButNotForLostVersions() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      cluster.stop(0);
      var clock = new HybridClock(() -> System.currentTimeMillis() * 1_000_000);
      var destroyed = new ActorId(7, 7);
      try (var lost = Replica.open(ReplicaConfig.file(directory.resolve("x"), destroyed), clock);
          var own =
              Replica.open(ReplicaConfig.file(directory.resolve("0/db.sqlite"), null), clock)) {
        lost.applySchema(List.of(SCHEMA));
        lost.transact(session -> session.execute("INSERT INTO t VALUES (1)"));
        // So large that it arrives long after a small write.
        lost.transact(session ->
            session.execute("INSERT INTO t SELECT value FROM generate_series(2, 20000)"));
        var changes = new ArrayList<Changeset>();
        lost.readVersion(new DbVersion(2), changes::add);
        own.apply(changes, List.of(new Epoch(destroyed, Epoch.nextId(0, clock.now(), 7), 1, 2)));
      }
      cluster.start(0);

      String body = "[\"INSERT INTO t VALUES (0), (2) ON CONFLICT DO NOTHING\"]";
      assertThat(post(cluster.agent(0), "transactions?replicas=1&" + PATIENT, body).statusCode())
          .isEqualTo(200);
      assertThat(select(cluster.agent(1), 2, "", PATIENT).body()).contains(row(2));
    }
  }

  @Test
  @Tag("long")
  void tokenFailsWhileAnotherWritersVersionIsParked() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      String token = token(insert(cluster.agent(1), 1, "replicas=1&" + PATIENT));
      cluster.stop(0);
      var clock = new HybridClock(() -> System.currentTimeMillis() * 1_000_000);
      try (var other =
              Replica.open(ReplicaConfig.file(directory.resolve("x"), new ActorId(7, 7)), clock);
          var own =
              Replica.open(ReplicaConfig.file(directory.resolve("0/db.sqlite"), null), clock)) {
        other.applySchema(List.of("CREATE TABLE t (code TEXT NOT NULL PRIMARY KEY, id INTEGER)"));
        other.transact(session -> session.execute("INSERT INTO t VALUES ('a', 1)"));
        var changes = new ArrayList<Changeset>();
        other.readVersion(new DbVersion(1), changes::add);
        assertThat(own.apply(changes).hasParked()).isTrue();
      }
      cluster.start(0);

      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(select(cluster.agent(0), 1, token, HASTY).body())
                  .contains("may have replaced it"));
      assertThat(select(cluster.agent(1), 1, token, PATIENT).body()).contains(row(1));
    }
  }

  /// Node 0 has an insert only as overwritten, by a version that no node has.
  @Test
  @Tag("long")
  void tokenOfAStrandedVersionWaitsForTheRepairOfItsRow() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      cluster.stop(0);
      String token = token(insert(cluster.agent(1), 1, ""));
      Position written = Position.parseAll(token).getFirst();
      var version = VersionRange.of(written.version(), written.version());
      var stranded =
          Dependencies.of(
              Map.of(written.actor(), RangeSet.of(version), new ActorId(7, 7), RangeSet.of(1, 1)));
      var clock = new HybridClock(() -> System.currentTimeMillis() * 1_000_000);
      try (var own =
          Replica.open(ReplicaConfig.file(directory.resolve("0/db.sqlite"), null), clock)) {
        own.apply(
            new Effect.Apply(
                List.of(new Changeset.Cleared(written.actor(), version)),
                List.of(),
                RangeSet.EMPTY,
                new ProvisionalState(Dependencies.NONE, stranded)));
      }
      cluster.start(0);

      assertThat(select(cluster.agent(0), 1, token, PATIENT).body()).contains(row(1));
    }
  }

  @Test
  void writeToLocalTableFailsIfItWaitsForReplicas() throws Exception {
    try (var cluster = new TestCluster(1, directory, SCHEMA)) {
      Agent node = cluster.agent(0);
      String setUp =
          """
          ["CREATE TABLE audit (line)", "INSERT INTO audit VALUES (1)",
           "CREATE TRIGGER log AFTER INSERT ON t BEGIN INSERT INTO audit VALUES (new.id); END"]
          """;
      assertThat(post(node, "transactions", setUp).body()).contains("exist only on this node");
      for (String sql :
          List.of(
              "INSERT INTO audit VALUES (1)", // compiled and cached above
              "WITH x AS (SELECT 1) UPDATE AUDIT SET line = 2",
              "DELETE FROM audit")) {
        String body = "[\"INSERT INTO t VALUES (7)\", \"" + sql + "\"]";
        assertThat(post(node, "transactions?replicas=all", body).body())
            .contains("\"not_replicated\"", "table audit", "\"statement\":1,\"committed\":false");
      }
      assertThat(insert(node, 7, "replicas=all&" + PATIENT).statusCode()).isEqualTo(200);
    }
  }

  /// On a busy machine, the short timeout can expire before the commit.
  private String timedOut(Agent node, String options, String statements) {
    String body =
        await()
            .atMost(TIMEOUT)
            .until(
                () -> post(node, "transactions?" + HASTY + "&" + options, statements).body(),
                response -> !response.contains("\"committed\":false"));
    assertThat(body).contains("\"replication_timeout\"");
    return body;
  }

  @Test
  @Tag("long")
  void tokenOfARestoredDiskIsNotSatisfiedByTheOtherWriteWithItsNumber() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      Path database = directory.resolve("0/db.sqlite");
      cluster.stop(0);
      Path copy = Files.copy(database, directory.resolve("copy"));
      cluster.start(0);
      String original = token(insert(cluster.agent(0), 1, "replicas=1&" + PATIENT));
      cluster.stop(0);
      Files.copy(copy, database, StandardCopyOption.REPLACE_EXISTING);
      cluster.partition(List.of(0), List.of(1));
      cluster.start(0);
      String restored = token(insert(cluster.agent(0), 2, ""));
      assertThat(restored).endsWith(original.substring(original.indexOf('.')));

      cluster.heal();

      assertThat(select(cluster.agent(1), 2, restored, PATIENT).body()).contains(row(2));
      // The restored node closes its API while it becomes a new actor.
      HttpResponse<String> read =
          await()
              .atMost(TIMEOUT)
              .ignoreExceptions()
              .until(
                  () -> select(cluster.agent(0), 1, original, PATIENT),
                  response -> response.statusCode() != 503);
      assertThat(read.body()).contains(row(1));
    }
  }

  private static String row(int id) {
    return "{\"row\":[1,[" + id + "]]}";
  }

  private static String token(HttpResponse<String> response) {
    return response
        .headers()
        .firstValue("verdigris-position")
        .orElseThrow(() -> new AssertionError(response.body()));
  }

  private HttpResponse<String> insert(Agent node, int id, String options)
      throws IOException, InterruptedException {
    return post(node, "transactions?" + options, "[\"INSERT INTO t VALUES (" + id + ")\"]");
  }

  private HttpResponse<String> select(Agent node, int id, String token, String options)
      throws IOException, InterruptedException {
    return post(
        node,
        "queries?after=" + token + "&" + options,
        "\"SELECT id FROM t WHERE id = " + id + "\"");
  }

  private HttpResponse<String> post(Agent node, String target, String body)
      throws IOException, InterruptedException {
    InetSocketAddress api = node.apiAddresses().getFirst();
    return client.send(
        HttpRequest.newBuilder(
                URI.create("http://" + api.getHostString() + ":" + api.getPort() + "/v1/" + target))
            .header("content-type", "application/json")
            .header("verdigris-errors", "structured")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
