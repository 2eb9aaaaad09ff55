package dev.verdigris.http;

import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.QueryString;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.message.Response;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.http.transport.Route;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.store.Health;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles `GET /v1/health`. The body reports the node's health. The status code indicates whether
/// the node is free of critical problems and is within the thresholds that the request specifies.
final class HealthCheck implements Route.Handler {
  static final String PATH = "/v1/health";

  private final HealthStatus.Source source;

  HealthCheck(HealthStatus.Source source) {
    this.source = source;
  }

  @Override
  public void handle(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    var query = new QueryString(exchange.head().uri());
    HealthStatus status = readStatus();
    if (status == null) {
      throw HttpStatusException.json(ErrorCode.UNAVAILABLE, "the node is stopping");
    }
    boolean isHealthy =
        isWithinThresholds(query, status) && status.health() instanceof Health.Healthy;
    int statusCode = isHealthy ? 200 : failureStatus(query);
    exchange.send(Response.json(statusCode, json(status, source.problems())));
  }

  private @Nullable HealthStatus readStatus() {
    try {
      return source.current();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  /// Applies Corrosion's rule: replication lag is tolerated while the apply queue is short.
  private static boolean isWithinThresholds(QueryString query, HealthStatus status) {
    Double gapsMax = query.number("gaps");
    Long membersMin = query.unsignedLong("members");
    Double queueMax = query.number("max_queue");
    Double lagMax = query.number("p99_lag");
    Double toleratedQueueSize = query.number("queue_size");
    Duration lag = status.lagP99();
    boolean lags =
        lagMax != null
            && lag != null
            && seconds(lag) > lagMax
            && (toleratedQueueSize == null || status.queue() > toleratedQueueSize);
    return (gapsMax == null || status.gaps() <= gapsMax)
        && (queueMax == null || status.queue() <= queueMax)
        && (membersMin == null || status.members() >= membersMin)
        && !lags;
  }

  private static int failureStatus(QueryString query) {
    Long requested = query.unsignedLong("failure_status");
    return requested == null || requested < 200 || requested > 999 ? 503 : requested.intValue();
  }

  private static byte[] json(HealthStatus status, List<NodeProblem> problems) {
    JsonBytes json =
        health(new JsonBytes().raw("{\"response\":{"), status.health())
            .raw(",\"gaps\":")
            .number(status.gaps())
            .raw(",\"members\":")
            .number(status.members())
            .raw(",\"p99_lag\":");
    Duration lag = status.lagP99();
    if (lag == null) {
      json.raw("null");
    } else {
      json.number(seconds(lag));
    }
    json.raw(",\"queue_size\":")
        .number(status.queue())
        .raw(",\"behind_seconds\":")
        .number(seconds(status.behindFor()))
        .raw(",\"peers_behind\":[");
    String separator = "";
    for (HealthStatus.Peer peer : status.peersBehind()) {
      json.raw(separator)
          .raw("{\"id\":")
          .string(peer.id())
          .raw(",\"versions\":")
          .number(peer.versions())
          .raw(",\"seconds\":")
          .number(seconds(peer.age()))
          .raw("}");
      separator = ",";
    }
    json.raw("],\"disk_free_bytes\":")
        .number(status.diskSpace().freeBytes())
        .raw(",\"disk_nearly_full\":")
        .raw(String.valueOf(status.diskSpace().isNearlyFull()))
        .raw(",");
    return problems(json, problems).raw("}}\n").toByteArray();
  }

  /// Appends the field `problems`.
  static JsonBytes problems(JsonBytes json, List<NodeProblem> problems) {
    json.raw("\"problems\":[");
    String separator = "";
    for (NodeProblem problem : problems) {
      json.raw(separator)
          .raw("{\"code\":")
          .string(problem.code().code())
          .raw(",\"critical\":" + problem.code().isCritical())
          .raw(",\"since\":")
          .string(problem.since().toString())
          .raw(",\"message\":")
          .string(problem.message())
          .raw("}");
      separator = ",";
    }
    return json.raw("]");
  }

  private static JsonBytes health(JsonBytes json, Health health) {
    return switch (health) {
      case Health.Healthy() -> json.raw("\"health\":\"well\"");
      case Health.Unhealthy(var since, var reason) ->
          json.raw("\"health\":\"unwell\",\"unwell_since\":")
              .string(since.toString())
              .raw(",\"unwell_reason\":")
              .string(reason);
    };
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }
}
