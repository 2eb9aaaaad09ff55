/// Anti-entropy sync: finds the versions that a peer has and this node is missing, and requests
/// them. Start with [Needs#between], then read [SyncClient] and [SyncServer]. The store reads the
/// versions to send, and `dev.verdigris.intake` queues the received ones.
///
/// The classes perform no I/O and are confined to the event loop. See `docs/internals/wire.md` and
/// Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", PODC 1987.
@NullMarked
package dev.verdigris.sync;

import org.jspecify.annotations.NullMarked;
