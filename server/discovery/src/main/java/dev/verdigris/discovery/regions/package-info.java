/// Service discovery across regions. A gateway exports a few healthy instances of each service as
/// rows, the bridge carries them to the other regions, and every host loads them into one catalog
/// per region.
///
/// Start with [Failover], which is thread-safe.
@NullMarked
package dev.verdigris.discovery.regions;

import org.jspecify.annotations.NullMarked;
