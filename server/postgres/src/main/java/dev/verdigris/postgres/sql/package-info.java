/// Reads the SQL of PostgreSQL clients, and turns each statement into a `command.PostgresCommand`.
/// Start with `PostgresSql`. Statements for the session are parsed here, definitions go to `ddl`,
/// and all others to `pipeline`.
///
/// Calls share no state and can run on any thread. Sources: postgresql.org/docs/current/sql.html.
@NullMarked
package dev.verdigris.postgres.sql;

import org.jspecify.annotations.NullMarked;
