/// Garbage-collects old tombstones and what is left of dropped tables and columns, and raises the causal
/// length of local rows above that of removed tombstones.
/// `dev.verdigris.stability` decides when a tombstone may be removed, and
/// `dev.verdigris.store` schedules the work.
///
/// Start with `Reaper`. Scans can run on any connection, and changes run on the write connection.
/// See ADRs 0039 and 0103.
@NullMarked
package dev.verdigris.crr.reap;

import org.jspecify.annotations.NullMarked;
