/// Converts between SQLite values and PostgreSQL types, in the text and binary formats. Start with
/// `PgType`, then `ValueWriter` and `ValueReader`. The package consists of values and pure
/// functions, so any thread may use it.
///
/// Type OIDs come from PostgreSQL's `src/include/catalog/pg_type.dat`.
@NullMarked
package dev.verdigris.postgres.types;

import org.jspecify.annotations.NullMarked;
