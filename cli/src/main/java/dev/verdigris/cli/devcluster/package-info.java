/// The `devcluster` command, which runs a local cluster from a topology file or a random topology
/// and merges the nodes' logs. Start with `DevclusterRunner`, then read `TopologyFile`. The file
/// format is that of `corro-devcluster`.
///
/// Everything runs on the main thread except `LogStream`, which has its own.
@NullMarked
package dev.verdigris.cli.devcluster;

import org.jspecify.annotations.NullMarked;
