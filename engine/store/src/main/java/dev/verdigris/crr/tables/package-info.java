/// What a replicated table is in a database: its shape, its clock table, its triggers, and the
/// forms in which keys, clocks and actors are stored.
///
/// - Not here: who reads or writes clocks, which are the rooms beside this one.
/// - Imports: model, sql, sqlite. Imported by: all of `verdigris.crr`, schema, store, live.
/// - Thread: everything belongs to the owner of its connection.
/// - Start at: `TableSql` for the shape, then `Tables`, `Layout` and `PackedCells`.
/// - Sources: `docs/adr/0006-row-packed-clocks.md`, `docs/adr/0023-keys-with-a-collation.md`.
@NullMarked
package dev.verdigris.crr.tables;

import org.jspecify.annotations.NullMarked;
