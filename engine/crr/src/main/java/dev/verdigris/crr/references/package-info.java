/// Finds rows whose foreign key parent is missing after a merge, and determines their `ON DELETE`
/// actions. SQLite itself checks the writes of clients.
///
/// Start with `Reference`, then read `Orphans`. Every object is confined to the thread that owns
/// its connection. See `docs/design/constraints.md#foreign-keys` and sqlite.org/foreignkeys.html.
@NullMarked
package dev.verdigris.crr.references;

import org.jspecify.annotations.NullMarked;
