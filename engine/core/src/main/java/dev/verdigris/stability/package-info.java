/// Which deletions every member has heard of, so that their tombstones can be forgotten.
///
/// - Not here: tombstones (the store removes them); who is alive (`verdigris.swim`).
/// - Imports: model, protocol, time. Imported by: sync, node.
/// - Thread: whoever owns the `Node`; nothing here is synchronised.
/// - Start at: `Stability.look`, then `Stability.meet`.
/// - Sources: `docs/adr/0039`; Golding, Weak-Consistency Group Communication, 1992.
@NullMarked
package dev.verdigris.stability;

import org.jspecify.annotations.NullMarked;
