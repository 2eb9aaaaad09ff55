/// The steps of a move from Consul. See `docs/design/consul-migration.md`.
///
/// Start at [Migration]. [ClusterImport] copies each [Dataset], and [TakeOver] moves a host, after a
/// [MoveCheck] and a [Rehearsal]. The steps run outside the node, and use it only through its APIs and its
/// configuration. Only [ImportFollower], [PortVerification] and [TakeOverUndo] start threads.
@NullMarked
package dev.verdigris.migration;

import org.jspecify.annotations.NullMarked;
