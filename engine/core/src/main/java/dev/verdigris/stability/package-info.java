/// Determines which deletions every member has received, so that the store can garbage-collect
/// their tombstones. Start with [Stability#tick], then read [Stability#evaluatePeer].
///
/// The classes are confined to the event loop. The design is described in ADR 39 and follows
/// Golding, "Weak-Consistency Group Communication", 1992.
@NullMarked
package dev.verdigris.stability;

import org.jspecify.annotations.NullMarked;
