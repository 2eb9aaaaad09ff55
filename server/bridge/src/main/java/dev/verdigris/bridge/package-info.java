/// Copies the results of live queries between a region and the global cluster
/// (`docs/design/regions.md`). This package does the I/O, and `dev.verdigris.discovery.bridge`
/// makes the decisions.
///
/// Start with [Gateway], which runs a [Bridge] for each query. The gateway and each bridge own their
/// state on one thread, and publish immutable values.
///
/// ## States of a gateway
///
/// A gateway starts as `waiting`, and polls its two nodes twice a second. The first row that
/// matches applies. Only an `active` gateway runs its bridges.
///
/// | From | Event | To | Decided by |
/// |---|---|---|---|
/// | any | shutdown or reload | `stopped` | [Gateway] |
/// | any | a node fails, has not caught up, or has another datacenter | `waiting` | [Gateway] |
/// | any | an older gateway has its region's name in another cluster, or another name in its own | `conflict` | `GatewayTransition` |
/// | `conflict` | such a gateway remains, of any age | `conflict` | `GatewayTransition` |
/// | any | it reaches no node, or at most half as many as a sibling | `standby` | `GatewayTransition` |
/// | any | any other poll | `active` | `GatewayTransition` |
/// | `active`, `standby` | its regional node receives no heartbeat for 8 s | `down`, only in the region's row | [GatewayMonitor] |
///
/// A stored `conflict` is not replaced by `waiting` or `stopped`, so that the gateway never counts
/// as the owner of the name.
///
/// ## States of a bridge
///
/// `starting` and `failing` belong to one gateway. The others are the breaker's, which a region's
/// gateways share in a [BreakerRow]. The transitions marked with * are made only by the oldest
/// gateway that runs the bridge, at least 3 s after the previous one.
///
/// | From | Event | To | Decided by |
/// |---|---|---|---|
/// | `starting`, `failing` | both sides are loaded, and a round has confirmed the source | the breaker's state | `Reconciler` |
/// | any | a request, a subscription or a check fails, or the export is outdated | `failing`, with a retry after 1 s | [Bridge] |
/// | `flowing` | additions or deletions exceed a limit | `paused` | `Reconciler` |
/// | `paused` | the held changes are within the limits* | `flowing` | `Breaker` |
/// | `paused` | `bridge discard` | `flowing`, without those changes | [BridgeComponent] |
/// | `flowing`, `paused` | `bridge release`, while changes are held or discarded | `released` | [BridgeComponent] |
/// | `flowing`, `paused` | a bridge that fills its source is released | `released` | `Breaker` |
/// | `released` | no addition or deletion is left* | `flowing` | `Breaker` |
///
/// While its gateway is not `active`, a bridge writes nothing and keeps its last state.
@NullMarked
package dev.verdigris.bridge;

import org.jspecify.annotations.NullMarked;
