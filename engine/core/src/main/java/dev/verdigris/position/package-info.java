/// Lets clients wait until this node has applied a write, or until peers have stored one. Start with
/// [PositionWaits]. [AppliedPositions] defines when a position counts as applied.
///
/// The classes perform no I/O and are confined to the event loop. See
/// `docs/design/sync.md#waiting-for-a-write`.
@NullMarked
package dev.verdigris.position;

import org.jspecify.annotations.NullMarked;
