/// Values of SQLite as PostgreSQL's types, and back, in text and in binary.
///
/// - Not here: messages (`verdigris.postgres.wire`); rows of `COPY` (`verdigris.postgres.copy`).
/// - Imports: json, postgres.wire, sqlite. Imported by: postgres, postgres.catalog, postgres.copy,
///   postgres.functions.
/// - Thread: values and pure functions; any.
/// - Start at: `PgType`, then `ValueWriter` and `ValueReader`.
/// - Sources: `src/include/catalog/pg_type.dat` of PostgreSQL for numbers of types.
@NullMarked
package dev.verdigris.postgres.types;

import org.jspecify.annotations.NullMarked;
