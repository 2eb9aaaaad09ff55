/// Traffic with peers: incoming messages, sync sessions and snapshot transfers.
///
/// Start with [PeerLink], which turns frames into inputs for the event loop, and continue with
/// [SyncSessions]. Each session uses two virtual threads. Work on a snapshot file runs on a
/// platform thread.
@NullMarked
package dev.verdigris.node.peers;

import org.jspecify.annotations.NullMarked;
