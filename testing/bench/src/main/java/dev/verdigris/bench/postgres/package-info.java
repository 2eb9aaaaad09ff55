/// Measures clients of PostgreSQL at a node and at a real PostgreSQL, in turns, and what one costs
/// other nodes that leaves a transaction open.
///
/// - Not here: whether clients can do what they want (`testing/postgres/clients`).
/// - Imports: bench.cluster, bench.scenario, cli.nodes. Imported by: bench, bench.peers.
/// - Thread: the command's; programs of PostgreSQL do the work.
/// - Start at: `PostgresBench.run`, then `IdleTransaction.run`.
/// - Sources: postgresql.org/docs/current/pgbench.html.
@NullMarked
package dev.verdigris.bench.postgres;

import org.jspecify.annotations.NullMarked;
