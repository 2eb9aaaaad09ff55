/// Reads parameters, describes result columns and encodes rows. Start with `Rows`. An object is
/// used by one thread at a time: that of its session, or the writer.
@NullMarked
package dev.verdigris.postgres.rows;

import org.jspecify.annotations.NullMarked;
