/// Generates primary keys for rows that clients insert without one.
/// `dev.verdigris.sql.KeylessInserts` finds the inserts that need a key.
///
/// Start with `KeyGenerator`, then read `KeySlots`. Every object is confined to the thread that
/// owns its connection. See `docs/design/keys.md`.
@NullMarked
package dev.verdigris.crr.keys;

import org.jspecify.annotations.NullMarked;
