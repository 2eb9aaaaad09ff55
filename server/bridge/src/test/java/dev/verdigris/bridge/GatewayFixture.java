package dev.verdigris.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.discovery.bridge.BridgeLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// One gateway of the region `eu`, between two nodes without peers. The table `apps` goes up into
/// `all_apps`, and from there down into `everywhere`. The tests with several gateways, and those of
/// the configuration file, need the whole server and are in `server/agent`.
abstract class GatewayFixture {
  static final String APPS =
      "CREATE TABLE apps (app TEXT PRIMARY KEY, n INTEGER DEFAULT 0, healthy INTEGER DEFAULT 1)";
  static final String COPY =
      " (region TEXT, app TEXT, n INTEGER, healthy INTEGER, PRIMARY KEY (region, app))";
  static final Query UP = up("all_apps", 10_000, 1_000);
  static final Query DOWN =
      new Query(
          "down",
          false,
          "SELECT region, app, n, healthy FROM all_apps",
          "everywhere",
          List.of("healthy"),
          new BridgeLimits(
              50, BridgeLimits.ANY_ADDITION, 10, Duration.ofMinutes(10), 100_000, 1_000));

  TestNode regional;
  TestNode global;
  BridgeComponent gateway;
  private Query[] bridges = {};

  static Query up(String table, long rowsMax, long rowsPerSecond) {
    var limits = new BridgeLimits(25, 100, 10, Duration.ofMinutes(10), rowsMax, rowsPerSecond);
    return new Query(
        "up", true, "SELECT app, n, healthy FROM apps", table, List.of("healthy"), limits);
  }

  @BeforeEach
  void startNodes(@TempDir Path directory) throws Exception {
    regional = new TestNode(directory.resolve("regional"));
    global = new TestNode(directory.resolve("global"));
    gateway = new BridgeComponent(global.context, config());
    regional.execute(APPS, "CREATE TABLE everywhere" + COPY);
    global.execute("CREATE TABLE all_apps" + COPY);
  }

  @AfterEach
  void stopNodes() {
    gateway.stop();
    global.close();
    regional.close();
  }

  private BridgeConfig config() {
    return new BridgeConfig("eu", "eu-1", regional.api(), global.api(), List.of(bridges));
  }

  /// Starts the gateway, in a region with `rows` apps.
  void start(int rows, Query... bridges) {
    regional.execute(insert(1, rows));
    this.bridges = bridges;
    restart();
  }

  /// Replaces the gateway, which keeps only what its nodes store.
  void restart() {
    gateway.reload(config());
  }

  static String insert(int first, int last) {
    return "INSERT INTO apps (app) SELECT 'a' || value FROM generate_series(%d, %d)"
        .formatted(first, last);
  }

  /// Runs `verdigris bridge ACTION NAME`, and returns the values that it prints.
  List<@Nullable Object> ask(String action, String name) {
    var values = new ArrayList<@Nullable Object>();
    var replies =
        new AdminHandler.Replies() {
          @Override
          public void log(String message) {}

          @Override
          public void json(@Nullable Object value) {
            values.add(value);
          }
        };
    handle(gateway.adminRoutes().getFirst(), new BridgeRequest(action, name), replies);
    return values;
  }

  private static <R extends AdminRequest> void handle(
      AdminRoute<R> route, BridgeRequest request, AdminHandler.Replies replies) {
    try {
      R parsed = Objects.requireNonNull(route.parser().apply(request.toJson()));
      route.handler().handle(parsed, replies);
    } catch (Exception failure) {
      throw new IllegalStateException(failure);
    }
  }

  static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptions();
  }

  static void awaitRows(TestNode node, String sql, String... rows) {
    await().untilAsserted(() -> assertThat(node.query(sql)).containsExactlyInAnyOrder(rows));
  }

  void awaitProblem(String... parts) {
    await().untilAsserted(() -> assertThat(global.describeProblems()).contains(parts));
  }

  /// Waits until the gateway is active, and all its bridges flow.
  void awaitFlowing() {
    await()
        .untilAsserted(() -> {
          Object status = Objects.requireNonNull(ask("status", "").getFirst());
          assertThat(JsonFields.text(status, "state")).as("%s", status).isEqualTo("active");
          assertThat(JsonFields.objects(JsonFields.at(status, "bridges")))
              .allMatch(each -> "flowing".equals(each.get("status")));
        });
  }
}
