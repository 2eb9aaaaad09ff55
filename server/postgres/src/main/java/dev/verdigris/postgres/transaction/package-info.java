/// A session's transaction: the steps that run on the writer thread, their row locks, and the
/// schema as the transaction sees it. Start with `Transaction`, then `WriterStep`.
///
/// `RowLocks` is shared and thread-safe. All other state belongs to one session, whose thread waits
/// while the writer runs a step.
@NullMarked
package dev.verdigris.postgres.transaction;

import org.jspecify.annotations.NullMarked;
