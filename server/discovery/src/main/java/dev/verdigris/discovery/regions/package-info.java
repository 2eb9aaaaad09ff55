/// Service discovery across regions. A gateway exports a few healthy instances of each service as
/// rows, the bridge carries them to the other regions, and every host loads them into one catalog
/// per region.
///
/// Start with `RegionsComponent`, whose thread `discovery-regions` owns all state. The front ends
/// call [Failover], which is thread-safe.
@NullMarked
package dev.verdigris.discovery.regions;

import org.jspecify.annotations.NullMarked;
