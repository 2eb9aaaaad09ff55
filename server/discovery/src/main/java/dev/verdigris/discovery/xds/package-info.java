/// The xDS server: the aggregated discovery service (ADS) in its state-of-the-world variant, for
/// Envoy and proxyless gRPC.
///
/// Start with [XdsFrontEnd]. Each client has an `AdsStream`, which tracks its subscriptions.
/// `ResourceCache` builds the resources that at least one client subscribes to, and
/// `XdsMessages` encodes them.
///
/// The thread `xds` owns the sockets, the streams and the cache. Catalog watchers only schedule
/// work on it.
@NullMarked
package dev.verdigris.discovery.xds;

import org.jspecify.annotations.NullMarked;
