/// Runs the comparison of replicas ([dev.verdigris.verify]) over the network: in the background, on
/// an operator's request, and as the responding side. It also keeps the list of local rows that are
/// or may be wrong, which decides the node's `divergence` problem and what it withholds from peers.
///
/// Start with [ReplicaVerifier]. Every run has a virtual thread and its own streams; the state that
/// runs share is thread-safe. See `docs/design/forks.md#verification`.
@NullMarked
package dev.verdigris.node.verify;

import org.jspecify.annotations.NullMarked;
