/// Implements the PostgreSQL functions that SQLite lacks, for the SQL that
/// `dev.verdigris.postgres.sql` generates. Their names all start with `pg_`, so they do not affect
/// other clients. Start with `Functions`. Catalog functions are in
/// `dev.verdigris.postgres.catalog`.
///
/// The functions run on the thread of their connection. They follow
/// postgresql.org/docs/current/functions.html.
@NullMarked
package dev.verdigris.postgres.functions;

import org.jspecify.annotations.NullMarked;
