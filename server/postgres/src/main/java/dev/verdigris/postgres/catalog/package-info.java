/// Emulates `pg_catalog` and `information_schema`. It describes the schema of a SQLite database in
/// tables that SQLite can query, and provides the related functions. Start with `Catalogs`, then
/// `ImageWriter`, `SchemaReader` and `fill.sql`. `Catalogs` is thread-safe; everything else is
/// confined to the thread of its connection.
///
/// Sources: postgresql.org/docs/14/catalogs.html and information-schema.html. `facts.tsv` is the
/// output of `build/postgres-facts.sql` on PostgreSQL 14.
@NullMarked
package dev.verdigris.postgres.catalog;

import org.jspecify.annotations.NullMarked;
