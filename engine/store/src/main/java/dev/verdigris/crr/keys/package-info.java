/// Keys that a node picks for rows that clients insert without one.
///
/// - Not here: keys as bytes, and what names a row (`verdigris.crr.tables`).
/// - Imports: crr.tables, model, sql, sqlite, time. Imported by: crr, store.
/// - Thread: everything belongs to the owner of its connection.
/// - Start at: `KeyGenerator`, then `KeySlots`; `sql.KeylessInserts` for which rows need one.
/// - Sources: `docs/adr/0034-keys-that-never-meet.md`, `docs/adr/0054-keys-that-come-later.md`.
@NullMarked
package dev.verdigris.crr.keys;

import org.jspecify.annotations.NullMarked;
