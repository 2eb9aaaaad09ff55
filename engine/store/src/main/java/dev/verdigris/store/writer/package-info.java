/// Schedules all writes to a store. Start with [Writer], which owns the replica and its job queues,
/// then [GroupCommit]. Jobs may be submitted from any thread. They run one at a time, on the writer
/// thread or on a platform thread that has borrowed the replica.
@NullMarked
package dev.verdigris.store.writer;

import org.jspecify.annotations.NullMarked;
