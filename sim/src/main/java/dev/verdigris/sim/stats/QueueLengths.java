package dev.verdigris.sim.stats;

/// The current or maximum queue lengths of a node.
///
/// @param pending changesets waiting to be sent
/// @param pendingBytes their estimated size
/// @param waiting changesets waiting to be applied
/// @param waitingBytes their estimated size
public record QueueLengths(long pending, long pendingBytes, long waiting, long waitingBytes) {
  public static final QueueLengths EMPTY = new QueueLengths(0, 0, 0, 0);

  public QueueLengths max(QueueLengths other) {
    return new QueueLengths(
        Math.max(pending, other.pending),
        Math.max(pendingBytes, other.pendingBytes),
        Math.max(waiting, other.waiting),
        Math.max(waitingBytes, other.waitingBytes));
  }
}
