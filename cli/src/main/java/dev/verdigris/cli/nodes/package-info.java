/// Nodes of one machine as child processes: their files, ports and certificates, and what lies
/// between them; started, asked, killed and started again.
///
/// - Not here: what is tried with them (`verdigris.cli.demo`); clusters that people describe
///   (`verdigris.cli.devcluster`); the node itself (`verdigris.agent`).
/// - Imports: client, config, net.tls. Imported by: cli, cli.demo, cli.devcluster, bench.
/// - Thread: whoever made the cluster; `LocalCluster.close` may come from a shutdown hook. `LossyUdpProxy`
///   has two of its own.
/// - Start at: `LocalCluster.start`, then `NodeProcess`.
/// - Sources: none.
@NullMarked
package dev.verdigris.cli.nodes;

import org.jspecify.annotations.NullMarked;
