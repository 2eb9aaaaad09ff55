/// The engine that maintains conflict-free replicated relations (CRRs) in SQLite. Conflict
/// resolution rules are in `dev.verdigris.crdt`, and transactions and threads are in
/// `dev.verdigris.store`.
///
/// Start with `Engine`, then read `Alterations` for schema changes on tables that have rows. Every
/// object is confined to the thread that owns its connection. See the cr-sqlite documentation,
/// `docs/design/crdt-engine.md`.
@NullMarked
package dev.verdigris.crr;

import org.jspecify.annotations.NullMarked;
