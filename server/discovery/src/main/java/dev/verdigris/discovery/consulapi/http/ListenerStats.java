package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.component.Metric;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/// The counters of a [Listener]. Thread-safe.
public final class ListenerStats {
  volatile IntSupplier connections = () -> 0;
  final AtomicInteger watchers = new AtomicInteger();
  final LongAdder wakeUps = new LongAdder();
  final LongAdder ignored = new LongAdder();
  private final LongAdder successes = new LongAdder();
  private final LongAdder clientErrors = new LongAdder();
  private final LongAdder serverErrors = new LongAdder();

  void countResponse(int status) {
    (status < 400 ? successes : status < 500 ? clientErrors : serverErrors).increment();
  }

  public List<Metric> metrics() {
    return List.of(
        Metric.gauge(
            "verdigris_consul_api_connections",
            "Connections of clients to the Consul API.",
            () -> connections.getAsInt()),
        Metric.gauge(
            "verdigris_consul_api_watchers", "Blocking queries that are waiting.", watchers::get),
        Metric.counter(
            "verdigris_consul_api_wakeups_total",
            "Notifications of a change to a waiting blocking query.",
            wakeUps::sum),
        Metric.counter(
            "verdigris_consul_api_ignored_total",
            "Parameters and fields of requests that were ignored because they have no effect.",
            ignored::sum),
        responses("2xx", successes),
        responses("4xx", clientErrors),
        responses("5xx", serverErrors));
  }

  private static Metric responses(String status, LongAdder count) {
    return new Metric(
        Metric.Kind.COUNTER,
        "verdigris_consul_api_responses_total",
        "Responses of the Consul API, by `status`: `2xx`, `4xx` or `5xx`.",
        Map.of("status", status),
        count::sum);
  }
}
