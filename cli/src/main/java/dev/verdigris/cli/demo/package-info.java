/// The `demo` command: a local cluster tracks HTTP services in DNS, replicates sample data, loses and
/// recovers a node, and verifies that all nodes converge. Start with `Demo`, then read
/// `DiscoveryDemo`, `RoutingDemo`, `Workload` and `LatencyProbe`.
///
/// The demo runs on the main thread. Each phase starts its own virtual threads and waits for them.
@NullMarked
package dev.verdigris.cli.demo;

import org.jspecify.annotations.NullMarked;
