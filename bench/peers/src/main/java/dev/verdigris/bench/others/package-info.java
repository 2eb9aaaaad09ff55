/// Adapters for the products that Verdigris is compared with. Each one locates or installs the
/// product, sets up three nodes and accesses them with the official client. The workloads are in
/// `dev.verdigris.bench.comparison`. Start with `Main.main`, then `Etcd` and `EtcdCluster`.
///
/// Methods run on the calling thread, and each PostgreSQL watcher has its own thread. Sources:
/// etcd.io/docs/latest/op-guide/configuration, docs.nats.io/reference/2.14/config/jetstream.
@NullMarked
package dev.verdigris.bench.others;

import org.jspecify.annotations.NullMarked;
