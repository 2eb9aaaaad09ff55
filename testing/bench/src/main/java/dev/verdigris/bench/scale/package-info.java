/// Checks the simulator against real nodes: `bench/run scale`.
///
/// Start with [dev.verdigris.bench.scale.ScaleBench]. `Experiment` applies the same steps to each
/// `Cluster`: embedded nodes in a JVM with a `DilatedClock`, and simulated ones. One thread runs the
/// experiment, and the nodes' event loops report to the `DownLog`.
@NullMarked
package dev.verdigris.bench.scale;

import org.jspecify.annotations.NullMarked;
