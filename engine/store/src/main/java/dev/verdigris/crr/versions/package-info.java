/// Versions: which rows each one touched, how it is read back as changesets, what of it is kept,
/// and whose it is.
///
/// - Not here: when a log is pruned (`verdigris.store`); what peers ask for (`verdigris.sync`).
/// - Imports: crr.tables, book, model, wire, sqlite. Imported by: crr and its other rooms, store,
///   agent, sim.
/// - Thread: everything belongs to the owner of its connection.
/// - Start at: `VersionLog`, then `ChangesReader`; `BookTables` for what is held.
/// - Sources: `docs/adr/0006-row-packed-clocks.md`, `docs/adr/0030`.
@NullMarked
package dev.verdigris.crr.versions;

import org.jspecify.annotations.NullMarked;
