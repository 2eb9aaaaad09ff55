/// Defines how a replicated table is represented in SQLite: its columns, clock table and triggers,
/// and the stored encodings of keys, clocks and actors. The sibling packages read and write the
/// clocks.
///
/// Start with `TableSql`, then read `Tables`, `Layout` and `PackedCells`. Every object is confined
/// to the thread that owns its connection. See `docs/design/crdt-engine.md`.
@NullMarked
package dev.verdigris.crr.tables;

import org.jspecify.annotations.NullMarked;
