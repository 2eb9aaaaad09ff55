/// `pg_catalog` and `information_schema`: the schema of a SQLite database as PostgreSQL's clients
/// ask for it, in tables that SQLite can query, and the functions that go with them.
///
/// - Not here: PostgreSQL's SQL (`verdigris.sql.postgres`); values on the wire
///   (`verdigris.postgres.types`).
/// - Imports: crr.tables, postgres.types, sql, sql.postgres, sqlite. Imported by: postgres.
/// - Thread: `Catalogs` any; everything else the one of its connection.
/// - Start at: `Catalogs`, then `ImageWriter`, `SchemaReader` and `fill.sql`.
/// - Sources: postgresql.org/docs/14/catalogs.html and information-schema.html; `facts.tsv` is what
///   a PostgreSQL 14 answers to `build/postgres-facts.sql`.
@NullMarked
package dev.verdigris.postgres.catalog;

import org.jspecify.annotations.NullMarked;
