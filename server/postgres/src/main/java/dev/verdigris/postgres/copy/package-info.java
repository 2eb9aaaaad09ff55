/// Reads and writes the three `COPY` formats: text, CSV and binary. Start with `CopyOptions`, then
/// `CopyReader` and `CopyWriter`. Instances are not thread-safe.
///
/// Sources: postgresql.org/docs/current/sql-copy.html, "File Formats"; `copyfromparse.c` and
/// `copyto.c` in PostgreSQL's `src/backend/commands`.
@NullMarked
package dev.verdigris.postgres.copy;

import org.jspecify.annotations.NullMarked;
