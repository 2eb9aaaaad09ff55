/// PostgreSQL's protocol: listeners, sessions, and what a session remembers.
///
/// - Not here: SQL of PostgreSQL's clients (`verdigris.sql.postgres`); who may log in
///   (`verdigris.access`).
/// - Imports: access, postgres.catalog, postgres.types, postgres.wire, schema, sql, sql.postgres,
///   sqlite, store. Imported by: the agent.
/// - Thread: one for each session, on which its queries run too.
/// - Start at: `PostgresServer`, then `Session`.
/// - Sources: postgresql.org/docs/current/protocol.html.
@NullMarked
package dev.verdigris.postgres;

import org.jspecify.annotations.NullMarked;
