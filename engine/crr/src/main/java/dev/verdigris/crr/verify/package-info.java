/// The database side of [dev.verdigris.verify]: computes range digests, reads the full state of
/// rows, and writes repairs.
///
/// Start with `ContentReader`, then read `RowRepairs`. Every object is confined to the thread that
/// owns its connection. See `docs/design/forks.md#verification`.
@NullMarked
package dev.verdigris.crr.verify;

import org.jspecify.annotations.NullMarked;
