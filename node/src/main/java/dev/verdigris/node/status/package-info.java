/// What a node reports about itself: its current problems, and whether it has caught up with its
/// peers. Start with [ProblemRegistry] and [CatchUpStatus].
///
/// Both are thread-safe, and reading them never waits for the event loop or the writer, so they can
/// report that either has stalled. See `docs/design/node.md#components` and
/// `docs/design/sync.md#catching-up`.
@NullMarked
package dev.verdigris.node.status;

import org.jspecify.annotations.NullMarked;
