/// The three formats of `COPY`, both ways: text, CSV and binary.
///
/// - Not here: the statement itself (`verdigris.sql.postgres`); who runs it (`verdigris.postgres`);
///   single values (`verdigris.postgres.types`).
/// - Imports: postgres.types, postgres.wire, sqlite. Imported by: postgres.
/// - Thread: one owner each.
/// - Start at: `CopyOptions`, then `CopyReader` and `CopyWriter`.
/// - Sources: postgresql.org/docs/current/sql-copy.html, "File Formats"; `copyfromparse.c` and
///   `copyto.c` in `src/backend/commands` of PostgreSQL.
@NullMarked
package dev.verdigris.postgres.copy;

import org.jspecify.annotations.NullMarked;
