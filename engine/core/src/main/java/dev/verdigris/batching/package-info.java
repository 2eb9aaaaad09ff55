/// Decides when changes wait to share a message or a commit. Start at
/// [dev.verdigris.batching.BatchPolicy].
///
/// Its classes perform no I/O, and are confined to the thread of the state machine.
@NullMarked
package dev.verdigris.batching;

import org.jspecify.annotations.NullMarked;
