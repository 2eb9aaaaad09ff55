/// Functions of PostgreSQL that SQLite does not have, for SQL as `verdigris.sql.postgres` makes it.
/// All are called `pg_...`, so that they change nothing for other clients.
///
/// - Not here: what tells of the database (`verdigris.postgres.catalog`).
/// - Imports: json, postgres.types, sqlite. Imported by: postgres.
/// - Thread: the one of the connection.
/// - Start at: `Functions`.
/// - Sources: postgresql.org/docs/current/functions.html.
@NullMarked
package dev.verdigris.postgres.functions;

import org.jspecify.annotations.NullMarked;
