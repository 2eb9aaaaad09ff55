/// Buffers the keys of the rows that transactions touch, for live queries. Start with [FeedQueue].
/// The writer thread fills the queue and one other thread consumes it.
@NullMarked
package dev.verdigris.store.feed;

import org.jspecify.annotations.NullMarked;
