/// The read connections of a store: a thread pool for clients, one for the node itself, and
/// connections that callers use on their own threads. Start with [ReadService], which is
/// thread-safe. Each connection is used by one platform thread at a time.
@NullMarked
package dev.verdigris.store.reader;

import org.jspecify.annotations.NullMarked;
