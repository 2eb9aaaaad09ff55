/// Compares a node's PostgreSQL interface with PostgreSQL itself or with another build. Start with
/// `PostgresBench`.
///
/// The command's thread coordinates, and PostgreSQL's own tools generate the load. Source:
/// postgresql.org/docs/current/pgbench.html.
@NullMarked
package dev.verdigris.bench.postgres;

import org.jspecify.annotations.NullMarked;
