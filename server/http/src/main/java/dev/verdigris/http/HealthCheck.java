package dev.verdigris.http;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.store.Health;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// `GET /v1/health`: the node's vitals, and a status that says whether it can write and they are
/// within the limits that the request names.
final class HealthCheck implements Route.Handler {
  static final String PATH = "/v1/health";

  private final HealthStatus.Source source;

  HealthCheck(HealthStatus.Source source) {
    this.source = source;
  }

  @Override
  public void handle(Exchange exchange, RequestMemory.Share memory, Route.Permit permit) {
    var query = new QueryString(exchange.head().uri());
    HealthStatus vitals = take();
    if (vitals == null) {
      throw new HttpStatusException(Response.json(503, RowJson.error("the node is stopping")));
    }
    boolean isWell = isWithin(query, vitals) && vitals.health() instanceof Health.Well;
    int status = isWell ? 200 : failureStatus(query);
    exchange.send(Response.json(status, json(vitals)));
  }

  private @Nullable HealthStatus take() {
    try {
      return source.take();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  /// As upstream decides: a lag is excused while few changes wait.
  private static boolean isWithin(QueryString query, HealthStatus vitals) {
    Double gapsMax = query.number("gaps");
    Double queueMax = query.number("max_queue");
    Double lagMax = query.number("p99_lag");
    Double queueExcused = query.number("queue_size");
    Duration lag = vitals.lagP99();
    boolean lags =
        lagMax != null
            && lag != null
            && seconds(lag) > lagMax
            && (queueExcused == null || vitals.queue() > queueExcused);
    return (gapsMax == null || vitals.gaps() <= gapsMax)
        && (queueMax == null || vitals.queue() <= queueMax)
        && !lags;
  }

  private static int failureStatus(QueryString query) {
    Long wanted = query.count("failure_status");
    return wanted == null || wanted < 200 || wanted > 999 ? 503 : wanted.intValue();
  }

  private static byte[] json(HealthStatus vitals) {
    JsonBytes json =
        health(new JsonBytes().raw("{\"response\":{"), vitals.health())
            .raw(",\"gaps\":")
            .number(vitals.gaps())
            .raw(",\"members\":")
            .number(vitals.members())
            .raw(",\"p99_lag\":");
    Duration lag = vitals.lagP99();
    if (lag == null) {
      json.raw("null");
    } else {
      json.number(seconds(lag));
    }
    json.raw(",\"queue_size\":")
        .number(vitals.queue())
        .raw(",\"behind_seconds\":")
        .number(seconds(vitals.behindFor()))
        .raw(",\"peers_behind\":[");
    String between = "";
    for (HealthStatus.Peer peer : vitals.peersBehind()) {
      json.raw(between)
          .raw("{\"id\":")
          .string(peer.id())
          .raw(",\"versions\":")
          .number(peer.versions())
          .raw(",\"seconds\":")
          .number(seconds(peer.age()))
          .raw("}");
      between = ",";
    }
    return json.raw("],\"disk_free_bytes\":")
        .number(vitals.room().freeBytes())
        .raw(",\"disk_nearly_full\":")
        .raw(String.valueOf(vitals.room().isNearlyFull()))
        .raw("}}\n")
        .toByteArray();
  }

  private static JsonBytes health(JsonBytes json, Health health) {
    return switch (health) {
      case Health.Well() -> json.raw("\"health\":\"well\"");
      case Health.Unwell(var since, var reason) ->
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
