/// Runs nodes as child processes on the local machine. This package creates their files, ports and
/// certificates, simulates latency and loss between them, and starts, queries, kills and restarts
/// them. The demo, the development cluster and the benchmarks use it. Start with `LocalCluster`,
/// then read `NodeProcess`.
///
/// A cluster belongs to the thread that created it, but a shutdown hook may call
/// `LocalCluster.close`. `LossyUdpProxy` has two threads of its own.
@NullMarked
package dev.verdigris.cli.nodes;

import org.jspecify.annotations.NullMarked;
