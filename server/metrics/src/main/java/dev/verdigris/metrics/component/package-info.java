/// Metrics and traces as a component of the server: the `[telemetry]` section, and the collection
/// of the node's statistics for each scrape. Start with [TelemetryComponent].
@NullMarked
package dev.verdigris.metrics.component;

import org.jspecify.annotations.NullMarked;
