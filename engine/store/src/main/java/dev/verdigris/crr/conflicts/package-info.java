/// What a schema promises about several rows, and nodes that were apart have broken together: the
/// list of such conflicts.
///
/// - Not here: which of two writes of one cell stands (`verdigris.crdt`).
/// - Imports: crr.tables, model, sqlite. Imported by: crr, store.
/// - Thread: everything belongs to the owner of its connection.
/// - Start at: `Conflict`, then `Conflicts` for the list and `CrossRowConstraint` for who writes it.
/// - Sources: `docs/adr/0048-who-has-a-unique-value.md`.
@NullMarked
package dev.verdigris.crr.conflicts;

import org.jspecify.annotations.NullMarked;
