package dev.verdigris.discovery.xds;

import dev.verdigris.component.Metric;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// The counters of the xDS server. Thread-safe, and independent of gRPC.
final class XdsStats {
  final AtomicInteger streams = new AtomicInteger();
  final AtomicInteger resources = new AtomicInteger();
  final AtomicLong responses = new AtomicLong();
  final AtomicLong nacks = new AtomicLong();
  final AtomicLong rejections = new AtomicLong();

  List<Metric> metrics() {
    return List.of(
        Metric.gauge("verdigris_xds_streams", "Connected xDS clients.", streams::get),
        Metric.gauge(
            "verdigris_xds_resources",
            "Endpoint lists to which an xDS client subscribes.",
            resources::get),
        Metric.counter("verdigris_xds_responses_total", "Responses sent over xDS.", responses::get),
        Metric.counter(
            "verdigris_xds_nacks_total", "xDS responses that a client rejected.", nacks::get),
        Metric.counter(
            "verdigris_xds_rejections_total",
            "xDS connections and streams that were closed for a limit or an invalid request.",
            rejections::get));
  }
}
