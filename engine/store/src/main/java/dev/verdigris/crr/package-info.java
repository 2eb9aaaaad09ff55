/// The engine that keeps replicated tables in SQLite, put together on one write connection.
///
/// - Not here: which write wins (`verdigris.crdt`); transactions, threads (`verdigris.store`).
/// - Imports: its rooms but `check`; core. Imported by: schema, store, adopt.
/// - Thread: everything belongs to the owner of its connection.
/// - Start at: `Engine`; `Alterations` for what a schema does to tables that have rows.
/// - Sources: cr-sqlite's documents; `docs/adr/0006-row-packed-clocks.md`, `docs/adr/0016`.
@NullMarked
package dev.verdigris.crr;

import org.jspecify.annotations.NullMarked;
