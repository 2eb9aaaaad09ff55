/// Local writes: what triggers note while a transaction runs, and the clocks that follow its rows.
///
/// - Not here: the triggers' SQL (`verdigris.crr.tables`); writes of peers (`verdigris.crr.merge`).
/// - Imports: crr.tables, model, sqlite. Imported by: crr.
/// - Thread: everything belongs to the owner of its connection.
/// - Start at: `Capture`, then `ClockWriter`.
/// - Sources: `docs/adr/0013-what-a-local-write-costs.md`, `docs/adr/0027`.
@NullMarked
package dev.verdigris.crr.capture;

import org.jspecify.annotations.NullMarked;
