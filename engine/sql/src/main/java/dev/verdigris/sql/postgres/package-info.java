/// What PostgreSQL's clients write, read for SQLite.
///
/// - Not here: the protocol and its types (`verdigris.postgres`).
/// - Imports: sql. Imported by: postgres.
/// - Thread: values and pure functions; any.
/// - Start at: `PostgresSql.read`, then `PostgresCommand`.
/// - Sources: postgresql.org/docs/current/sql.html.
@NullMarked
package dev.verdigris.sql.postgres;

import org.jspecify.annotations.NullMarked;
