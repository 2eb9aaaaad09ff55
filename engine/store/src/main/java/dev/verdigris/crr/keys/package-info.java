/// Generates primary keys for rows that clients insert without one.
/// `dev.verdigris.sql.KeylessInserts` finds the inserts that need a key.
///
/// Start with `KeyGenerator`, then read `KeySlots`. Every object is confined to the thread that owns
/// its connection. See `docs/adr/0034-keys-that-never-meet.md` and
/// `docs/adr/0054-keys-that-come-later.md`.
@NullMarked
package dev.verdigris.crr.keys;

import org.jspecify.annotations.NullMarked;
