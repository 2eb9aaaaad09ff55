/// Rows that refer to a row that is not there: finds them, and what the schema says of them.
///
/// - Not here: what clients may write, which SQLite checks; the list (`verdigris.crr.conflicts`).
/// - Imports: crr.conflicts, crr.tables, model, sqlite, time. Imported by: crr, schema, store.
/// - Thread: everything belongs to the owner of its connection.
/// - Start at: `Reference`, then `Orphans`.
/// - Sources: `docs/adr/0049-children-of-deleted-rows.md`; sqlite.org/foreignkeys.html.
@NullMarked
package dev.verdigris.crr.references;

import org.jspecify.annotations.NullMarked;
