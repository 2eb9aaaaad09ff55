/// The decisions of a gateway and its bridges (`docs/design/regions.md`), without I/O. The server
/// and the simulator supply the rows and the time, and perform the writes.
///
/// Start with [Coordinator], which decides whether a gateway may write, and [Reconciler], which
/// decides what one bridge writes. Each is confined to one thread. The transition tables of both are
/// in the package `dev.verdigris.bridge`, which adds the states that I/O causes.
@NullMarked
package dev.verdigris.discovery.bridge;

import org.jspecify.annotations.NullMarked;
