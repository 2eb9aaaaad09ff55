/// The server side of PostgreSQL's wire protocol: listeners, authentication, sessions, transactions
/// and portals. Start with `PostgresServer`, then `Session`. SQL translation is in
/// `dev.verdigris.postgres.sql`, and identities are in `dev.verdigris.access`.
///
/// Each session has its own thread, which also runs its queries. The protocol is specified at
/// postgresql.org/docs/current/protocol.html.
@NullMarked
package dev.verdigris.postgres;

import org.jspecify.annotations.NullMarked;
