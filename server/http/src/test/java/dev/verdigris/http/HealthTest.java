package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.Health;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `GET /v1/health` and `POST /v1/table_stats`. Case numbers are explained in
/// [TransactionsTest].
class HealthTest {
  static final DiskSpace AMPLE_DISK_SPACE = new DiskSpace(60L << 30, 100L << 30);

  private static final Health HEALTHY = new Health.Healthy();

  private HttpNode node;

  @BeforeEach
  void start() throws IOException {
    node = HttpNode.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private HttpResponse<String> health(String query) {
    return node.send(HttpRequest.newBuilder(node.uri(HealthCheck.PATH + query)));
  }

  @Test
  void case121CountsRowsOfExistingTables() {
    node.transact("[\"INSERT INTO tests(id) VALUES(1),(2),(3)\"]");
    HttpResponse<String> stats =
        node.post(TableStatsHandler.PATH, "{\"tables\":[\"tests\",\"nope\",\"wi\\\"de\"]}");
    assertThat(stats.statusCode()).isEqualTo(200);
    assertThat(stats.body())
        .isEqualTo("{\"total_row_count\":3,\"invalid_tables\":[\"nope\",\"wi\\\"de\"]}\n");
    assertThat(node.post(TableStatsHandler.PATH, "{\"tables\":\"tests\"}").statusCode())
        .isEqualTo(422);
  }

  @Test
  void case122NodeWithoutRemoteChangesIsHealthy() {
    HttpResponse<String> health = health("");
    assertThat(health.statusCode()).isEqualTo(200);
    assertThat(health.headers().firstValue("content-type")).contains("application/json");
    assertThat(health.body())
        .isEqualTo(
            "{\"response\":"
                + "{\"health\":\"well\",\"gaps\":0,\"members\":1,\"p99_lag\":null,\"queue_size\":0,"
                + "\"behind_seconds\":0.0,\"peers_behind\":[],\"disk_free_bytes\":64424509440,"
                + "\"disk_nearly_full\":false,\"problems\":[]}}\n");
  }

  @ParameterizedTest
  @CsvSource({
    "'', 200",
    "?gaps=3, 200",
    "?gaps=2, 503",
    "?gaps=-1&failure_status=418, 418",
    "?max_queue=9, 503",
    "?max_queue=10, 200",
    "?queue_size=0, 200",
    "?p99_lag=0.25, 200",
    "?p99_lag=0.2, 503",
    "?p99_lag=0.2&queue_size=10, 200",
    "?p99_lag=0.2&queue_size=9&failure_status=7, 503",
    "?members=2, 200",
    "?members=3, 503",
    "?members=3&failure_status=429, 429",
    "?members=-1, 400",
    "?gaps=x, 400"
  })
  void case124StatusCodeReflectsThresholds(String query, int status) {
    node.healthStatus =
        new HealthStatus(
            HEALTHY,
            AMPLE_DISK_SPACE,
            3,
            Duration.ofSeconds(2),
            2,
            Duration.ofMillis(250),
            10,
            List.of(new HealthStatus.Peer("x", 4, Duration.ofSeconds(9))));
    HttpResponse<String> health = health(query);
    assertThat(health.statusCode()).isEqualTo(status);
    if (status != 400) {
      assertThat(health.body())
          .isEqualTo(
              "{\"response\":{\"health\":\"well\",\"gaps\":3,\"members\":2,"
                  + "\"p99_lag\":0.25,\"queue_size\":10,\"behind_seconds\":2.0,"
                  + "\"peers_behind\":[{\"id\":\"x\",\"versions\":4,\"seconds\":9.0}],"
                  + "\"disk_free_bytes\":64424509440,\"disk_nearly_full\":false,"
                  + "\"problems\":[]}}\n");
    }
  }

  @ParameterizedTest
  @CsvSource({"'', 503", "?gaps=9, 503", "?failure_status=418, 418"})
  void nodeThatCannotWriteReportsUnhealthyWithReason(String query, int status) {
    node.healthStatus =
        new HealthStatus(
            new Health.Unhealthy(Instant.EPOCH, "the \"disk\" is full"),
            AMPLE_DISK_SPACE,
            0,
            Duration.ZERO,
            2,
            null,
            0,
            List.of());
    HttpResponse<String> health = health(query);
    assertThat(health.statusCode()).isEqualTo(status);
    assertThat(health.body())
        .startsWith(
            "{\"response\":{\"health\":\"unwell\","
                + "\"unwell_since\":\"1970-01-01T00:00:00Z\","
                + "\"unwell_reason\":\"the \\\"disk\\\" is full\",\"gaps\":0,");
  }

  @Test
  void nearlyFullDiskIsReportedButStillHealthy() {
    node.healthStatus =
        new HealthStatus(
            HEALTHY, new DiskSpace(3L << 30, 100L << 30), 0, Duration.ZERO, 2, null, 0, List.of());
    HttpResponse<String> health = health("");
    assertThat(health.statusCode()).isEqualTo(200);
    assertThat(health.body())
        .startsWith("{\"response\":{\"health\":\"well\",")
        .endsWith(",\"disk_free_bytes\":3221225472,\"disk_nearly_full\":true,\"problems\":[]}}\n");
  }

  @Test
  void laggingNodeAddsLagHeadersToQueries() {
    node.healthStatus =
        new HealthStatus(
            HEALTHY, AMPLE_DISK_SPACE, 3, Duration.ofMillis(1500), 2, null, 0, List.of());
    HttpResponse<String> behind = node.post(QueryHandler.PATH, "\"SELECT 1\"");
    assertThat(behind.headers().firstValue("verdigris-behind-versions")).contains("3");
    assertThat(behind.headers().firstValue("verdigris-behind-seconds")).contains("1.5");
  }

  @Test
  void omitsLagHeadersBelowOneSecond() {
    node.healthStatus =
        new HealthStatus(
            HEALTHY, AMPLE_DISK_SPACE, 3, Duration.ofMillis(900), 2, null, 0, List.of());
    assertThat(node.post(QueryHandler.PATH, "\"SELECT 1\"").headers().map().keySet())
        .noneMatch(name -> name.startsWith("verdigris-"));
  }

  @Test
  void headResponseHasNoBody() throws Exception {
    HttpResponse<String> head =
        node.send(
            HttpRequest.newBuilder(node.uri(HealthCheck.PATH))
                .method("HEAD", BodyPublishers.noBody()));
    assertThat(head.statusCode()).isEqualTo(200);
    assertThat(head.body()).isEmpty();
    assertThat(health("").statusCode()).as("on the same connection").isEqualTo(200);
    try (var http2 = new Http2Client(node.address())) {
      var stream = http2.head(HealthCheck.PATH);
      assertThat(stream.body.get(60, TimeUnit.SECONDS)).isEmpty();
      assertThat(stream.status.get()).isEqualTo("200");
    }
  }
}
