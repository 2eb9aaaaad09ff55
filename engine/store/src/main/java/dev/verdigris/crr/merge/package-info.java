/// Writes of peers: merged into rows and clocks, or kept until they can be.
///
/// - Not here: which write wins (`verdigris.crdt`); the book (`verdigris.book`).
/// - Imports: the rooms of crr but capture and keys, crdt, model, sqlite. Imported by: crr, store.
/// - Thread: everything belongs to the owner of its connection.
/// - Start at: `RemoteWrites`, then `Merger` and `TableRows`.
/// - Sources: `docs/adr/0014-merging-in-flat-arrays.md`, `docs/adr/0033`.
@NullMarked
package dev.verdigris.crr.merge;

import org.jspecify.annotations.NullMarked;
