package dev.verdigris.broadcast;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import java.time.Duration;
import java.util.LinkedHashMap;

/// Decides which bulk data is pushed to one peer. A version is pushed whole if the link has room when its
/// first chunk arrives, and is otherwise left to sync. A part would be useless to the peer until sync had
/// delivered the rest, and under a write loop, sync finds the rest overwritten.
final class BulkAdmission {
  /// A writer that is short of CPU time reads its transactions back late. Peers have then noticed the gap and
  /// requested them, so an older one is not pushed.
  static final Duration AGE_MAX = Duration.ofSeconds(2);

  /// The most versions whose chunks can be interleaved. Beyond it, the oldest is judged again.
  private static final int VERSIONS_MAX = 8;

  private record Version(ActorId actor, DbVersion number) {}

  private final LinkedHashMap<Version, Boolean> verdicts = new LinkedHashMap<>();

  boolean admits(Changeset.Full chunk, boolean hasRoom) {
    if (chunk.coversWholeTransaction()) {
      return hasRoom;
    }
    boolean verdict =
        verdicts.computeIfAbsent(new Version(chunk.actor(), chunk.version()), _ -> hasRoom);
    if (verdicts.size() > VERSIONS_MAX) {
      verdicts.pollFirstEntry();
    }
    return verdict;
  }
}
