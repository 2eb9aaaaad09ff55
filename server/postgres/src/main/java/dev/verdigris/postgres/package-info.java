/// The server side of PostgreSQL's wire protocol. `PostgresServer` opens a `Listener` for each
/// address, which hands a connection to `startup` and then to `session`. SQL translation is in
/// `sql`, and identities are in `dev.verdigris.access`.
///
/// Each session has its own thread, which also runs its queries. The protocol is specified at
/// postgresql.org/docs/current/protocol.html.
@NullMarked
package dev.verdigris.postgres;

import org.jspecify.annotations.NullMarked;
