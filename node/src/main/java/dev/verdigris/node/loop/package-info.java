/// The event loop that drives the protocol state machine, with its input queue and timers.
///
/// Start with [Loop]. It has no thread of its own and runs on an event loop thread of the
/// transport. Any thread may add to the [Inbox]. `ARCHITECTURE.md` lists all threads.
@NullMarked
package dev.verdigris.node.loop;

import org.jspecify.annotations.NullMarked;
