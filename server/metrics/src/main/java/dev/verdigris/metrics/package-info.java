/// Defines a node's Prometheus metrics and serves them over HTTP. Each subsystem keeps its own
/// counters, and this package reads them at each scrape. Start with `PolledMetrics`. To add a
/// metric, add it there and to `docs/reference/metrics.md`; a test in the agent module compares the
/// two.
///
/// Each scrape runs on a virtual thread, one scrape at a time. `Timings` is thread-safe. See
/// `docs/design/node.md#logs-metrics-and-traces` and the Prometheus text format 0.0.4.
@NullMarked
package dev.verdigris.metrics;

import org.jspecify.annotations.NullMarked;
