/// Whether rows, clocks, logs and book of a database agree with each other, and digests by which
/// replicas see whether they agree.
///
/// - Not here: mending; a check only reads.
/// - Imports: crr.tables, crr.versions, model, sqlite. Imported by: store, cli, bench.
/// - Thread: everything belongs to the owner of its connection.
/// - Start at: `Checker`.
/// - Sources: `docs/adr/0006-row-packed-clocks.md`.
@NullMarked
package dev.verdigris.crr.check;

import org.jspecify.annotations.NullMarked;
