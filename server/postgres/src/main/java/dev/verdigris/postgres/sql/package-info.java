/// Translates SQL from PostgreSQL clients into SQLite's dialect and infers the types of parameters
/// and result columns. Start with `PostgresSql.read`, then `PostgresCommand`. The wire protocol is
/// in `dev.verdigris.postgres`.
///
/// Calls share no state and can run on any thread. Sources: postgresql.org/docs/current/sql.html.
@NullMarked
package dev.verdigris.postgres.sql;

import org.jspecify.annotations.NullMarked;
