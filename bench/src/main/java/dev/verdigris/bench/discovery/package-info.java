/// Compares service discovery with Consul's, through DNS and the HTTP API that both serve. Start with
/// `DiscoveryBench`. Each `Workload` has a class that measures it and returns `Row`s.
///
/// The load is generated on the calling thread, which leaves most of the CPU to the servers.
@NullMarked
package dev.verdigris.bench.discovery;

import org.jspecify.annotations.NullMarked;
