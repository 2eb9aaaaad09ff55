package dev.verdigris.intake;

/// Limits of the apply queue.
///
/// @param waitingChangesetsMax the most queued changesets. Beyond it, the oldest broadcast
///     changeset is dropped and left to sync. A higher value absorbs longer bursts but lets the
///     node fall further behind unnoticed
/// @param waitingBytesMax the same limit in estimated bytes
/// @param batchChangesMax the most changes per transaction. A higher value increases throughput but
///     blocks local writers for longer
/// @param batchBytesMax the same limit in estimated bytes; a larger changeset forms its own batch
public record IntakeConfig(
    int waitingChangesetsMax, long waitingBytesMax, int batchChangesMax, long batchBytesMax) {
  public static final IntakeConfig DEFAULT = new IntakeConfig(20_000, 64L << 20, 4_000, 4L << 20);

  public IntakeConfig {
    if (waitingChangesetsMax < 1
        || waitingBytesMax < 1
        || batchChangesMax < 1
        || batchBytesMax < 1) {
      throw new IllegalArgumentException("every apply queue limit must be at least 1");
    }
  }
}
