package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.bridge.BridgeRequest;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.Subscription;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// What the tests of bridges share: the table `apps` goes up into `all_apps`, and from there down
/// into `everywhere`.
abstract class BridgeFixture {
  static final String UP =
      """
      [bridge.queries.up]
      direction = "up"
      query = "SELECT app, n, healthy FROM apps"
      table = "all_apps"
      health_columns = ["healthy"]
      """;
  static final String DOWN =
      """
      [bridge.queries.down]
      direction = "down"
      query = "SELECT region, app, n, healthy FROM all_apps"
      table = "everywhere"
      health_columns = ["healthy"]
      """;
  static final String BOTH = "discovery = false\n" + DOWN + UP;
  static final String COPY =
      " (region TEXT, app TEXT, n INTEGER, healthy INTEGER, PRIMARY KEY (region, app))";
  static final String APPS =
      "CREATE TABLE apps (app TEXT PRIMARY KEY, n INTEGER DEFAULT 0, healthy INTEGER DEFAULT 1)";

  Regions regions;

  @BeforeEach
  void create(@TempDir Path directory) {
    regions = new Regions(directory);
  }

  @AfterEach
  void stop() throws IOException {
    regions.close();
  }

  /// Starts the first gateway of a cluster, whose region has `rows` apps.
  Regions.Gateway startRegion(String cluster, String region, int rows, String toml)
      throws Exception {
    Regions.Node host = regions.addHost(cluster, "");
    host.execute(APPS, "CREATE TABLE everywhere" + COPY, insert(1, rows));
    Regions.Gateway gateway = regions.addGateway(host, region, toml);
    await().until(() -> gateway.global().agent().node().catchUp().isCaughtUp());
    gateway.global().execute("CREATE TABLE IF NOT EXISTS all_apps" + COPY);
    return gateway;
  }

  static String insert(int first, int last) {
    return "INSERT INTO apps (app) SELECT 'a' || value FROM generate_series(%d, %d)"
        .formatted(first, last);
  }

  static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptions();
  }

  static void awaitRows(Regions.Node node, String sql, String... rows) {
    await().untilAsserted(() -> assertThat(node.query(sql)).containsExactlyInAnyOrder(rows));
  }

  static void awaitProblem(Regions.Gateway gateway, String... parts) {
    await().untilAsserted(() -> assertThat(gateway.global().problems()).contains(parts));
  }

  static Object status(Regions.Gateway gateway) {
    return Objects.requireNonNull(gateway.global().ask(new BridgeRequest("status", "")).getFirst());
  }

  /// Waits until the gateways are active, and all their bridges flow.
  static void awaitFlowing(Regions.Gateway... gateways) {
    for (Regions.Gateway gateway : gateways) {
      await()
          .untilAsserted(() -> {
            Object status = status(gateway);
            assertThat(JsonFields.text(status, "state")).as("%s", status).isEqualTo("active");
            assertThat(JsonFields.objects(JsonFields.at(status, "bridges")))
                .allMatch(each -> "flowing".equals(each.get("status")));
          });
    }
  }

  /// Returns the values that the first column of a live query takes from now on.
  static List<Object> watch(Regions.Node node, String sql) {
    var values = new CopyOnWriteArrayList<Object>();
    StreamOptions options = StreamOptions.DEFAULT.skippingRows().patience(Duration.ZERO);
    Subscription events = node.client().subscribe(Statement.of(sql), options);
    Thread.startVirtualThread(() -> {
      try (events) {
        for (LiveEvent event : events) {
          if (event instanceof LiveEvent.Change change) {
            boolean isDelete = change.kind() == LiveEvent.Kind.DELETE;
            values.add(isDelete ? "deleted" : Objects.requireNonNull(change.values().getFirst()));
          }
        }
      } catch (ClientException _) {
        // The node has stopped.
      }
    });
    return values;
  }
}
