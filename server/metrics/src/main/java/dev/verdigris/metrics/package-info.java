/// Metrics of a node for Prometheus: what they are called, how long things took, and the endpoint.
///
/// - Not here: the figures themselves, which their owners count; this room reads them at a scrape.
/// - Imports: core's figures, live, net, store, Micrometer, Netty. Imported by: agent.
/// - Thread: a virtual one per scrape, one scrape at a time; `Timings` is safe for any.
/// - Start at: `PolledMetrics`, one line per metric; to add one, add the line and run `ObserversTest`.
/// - Sources: `docs/metrics.md`; `docs/adr/0042-micrometer-for-metrics.md`; Prometheus text format 0.0.4.
@NullMarked
package dev.verdigris.metrics;

import org.jspecify.annotations.NullMarked;
