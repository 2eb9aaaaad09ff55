/// The `consul` command: the steps of a move from Consul, and the mirror as a separate process. See
/// `docs/design/consul-migration.md`.
///
/// Start at [ConsulCommand]. [ClusterImport] copies each [Dataset], and [TakeOver] moves a host, after a
/// [MoveCheck] and a [Rehearsal]. The commands use a node only through its APIs and its configuration.
/// Only [ImportFollower], [PortVerification] and [TakeOverUndo] start threads.
@NullMarked
package dev.verdigris.cli.consul;

import org.jspecify.annotations.NullMarked;
