package dev.verdigris.node.transport;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncId;
import java.util.HashSet;
import java.util.Set;

/// Limits how many copies of a large row a small heap holds. [QueueSizes] cannot do that, because
/// every queue of every peer and sync session accepts one message of any size. Thread-safe.
public final class LargeRowLimits {
  /// Smaller changesets are not restricted.
  private static final long LARGE_BYTES = Math.max(7L << 19, MemoryPlan.PROCESS.heapBytes() / 30);

  /// At most one session per role.
  private final Set<SyncId> admitted = new HashSet<>();

  /// Returns false if the message must be dropped. Sync then delivers its changes.
  public static boolean allows(Message.Push push) {
    // A large changeset is always sent alone.
    return push.rumors().size() != 1
        || push.rumors().getFirst().changeset().estimatedBytes() <= LARGE_BYTES;
  }

  /// Returns false if the session must end, because the changeset is large and another session
  /// already transfers such changesets in the same direction. A later session repeats the request.
  public synchronized boolean admit(SyncId session, long changesetBytes) {
    if (changesetBytes <= LARGE_BYTES || admitted.contains(session)) {
      return true;
    }
    return admitted.stream().noneMatch(other -> other.role() == session.role())
        && admitted.add(session);
  }

  /// Must be called when a session has stopped sending or receiving changesets.
  public synchronized void release(SyncId session) {
    admitted.remove(session);
  }
}
