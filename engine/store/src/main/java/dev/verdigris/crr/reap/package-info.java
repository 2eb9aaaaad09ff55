/// Finds tombstones that are old enough, and removes them; and gives rows a life that no forgotten
/// tombstone can end.
///
/// - Not here: from when on a deletion may be forgotten (`verdigris.stability`); the pace (store).
/// - Imports: model, protocol, sqlite, crr.tables. Imported by: crr and the store.
/// - Thread: looking on any connection, changing on the writer's.
/// - Start at: `Reaper.look`.
/// - Sources: `docs/adr/0039`.
@NullMarked
package dev.verdigris.crr.reap;

import org.jspecify.annotations.NullMarked;
