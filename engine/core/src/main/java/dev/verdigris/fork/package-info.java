/// Detects forks, in which two copies of one actor's database give the same version numbers to
/// different transactions, and recovers the transactions of both. Start with [ForkDetector].
/// [EpochHistory] finds the contested versions, and [Reissuer] gives them new numbers.
///
/// The classes perform no I/O. All except [Reissuer] are confined to the event loop. See
/// `docs/design/forks.md#epochs`.
@NullMarked
package dev.verdigris.fork;

import org.jspecify.annotations.NullMarked;
