package dev.verdigris.discovery.dns;

import dev.verdigris.component.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// The counters of the DNS server. Thread-safe, and independent of the DNS library.
final class DnsStats {
  /// The response codes that the server uses, by number.
  private static final Map<Integer, String> RCODES =
      Map.of(
          0, "NOERROR",
          1, "FORMERR",
          2, "SERVFAIL",
          3, "NXDOMAIN",
          4, "NOTIMP",
          5, "REFUSED",
          16, "BADVERS");

  private final AtomicLongArray responses = new AtomicLongArray(17);
  final AtomicLong truncated = new AtomicLong();
  final AtomicLong dropped = new AtomicLong();
  final AtomicLong tcpEvictions = new AtomicLong();
  final AtomicInteger tcpConnections = new AtomicInteger();

  void countResponse(int rcode) {
    responses.incrementAndGet(rcode);
  }

  long responses(int rcode) {
    return responses.get(rcode);
  }

  List<Metric> metrics() {
    var metrics = new ArrayList<Metric>();
    RCODES.forEach((rcode, name) ->
        metrics.add(
            new Metric(
                Metric.Kind.COUNTER,
                "verdigris_dns_responses_total",
                "DNS responses, by `rcode`.",
                Map.of("rcode", name),
                () -> responses(rcode))));
    metrics.add(
        Metric.counter(
            "verdigris_dns_truncated_total",
            "DNS responses in which not all records fit.",
            truncated::get));
    metrics.add(
        Metric.counter(
            "verdigris_dns_dropped_total",
            "DNS messages that got no response: not a query, or the UDP send buffer was full.",
            dropped::get));
    metrics.add(
        Metric.gauge(
            "verdigris_dns_tcp_connections",
            "Open DNS connections over TCP.",
            tcpConnections::get));
    metrics.add(
        Metric.counter(
            "verdigris_dns_tcp_evictions_total",
            "DNS connections that were closed because the connection limit was reached.",
            tcpEvictions::get));
    return metrics;
  }
}
