/// The products that Verdigris is compared with: where their programs come from, how three nodes of
/// each are set up, and what their makers' own clients do.
///
/// - Not here: what they are made to do (`verdigris.bench.peers`).
/// - Imports: bench, bench.peers, bench.postgres, cli.nodes. Imported by: nobody.
/// - Thread: whoever calls; each watcher of PostgreSQL has one of its own.
/// - Start at: `Main.main`, then `Etcd` and `EtcdCluster`.
/// - Sources: etcd.io/docs/latest/op-guide/configuration,
///   docs.nats.io/reference/2.14/config/jetstream.
@NullMarked
package dev.verdigris.bench.others;

import org.jspecify.annotations.NullMarked;
