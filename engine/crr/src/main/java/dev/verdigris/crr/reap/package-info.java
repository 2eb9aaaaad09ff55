/// Garbage-collects old tombstones and what is left of dropped tables and columns. `dev.verdigris.store`
/// schedules the work, and `dev.verdigris.deletion` keeps the rows deleted afterwards.
///
/// Start with `Reaper`. Scans can run on any connection, and changes run on the write connection.
/// See `docs/design/deletion.md`.
@NullMarked
package dev.verdigris.crr.reap;

import org.jspecify.annotations.NullMarked;
