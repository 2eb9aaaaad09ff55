package dev.verdigris.broadcast;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Decides which bulk data is pushed to one peer. A version is pushed whole if the link has room when its
/// first chunk arrives, and is otherwise left to sync. A part would be useless to the peer until sync had
/// delivered the rest, and under a write loop, sync finds the rest overwritten.
final class BulkAdmission {
  /// A writer that is short of CPU time reads its transactions back late. Peers have then noticed the gap and
  /// requested them, so an older one is not pushed.
  static final Duration AGE_MAX = Duration.ofSeconds(2);

  /// After the link was full, sync has it for this long. Newer versions would otherwise fill it again at once, and
  /// starve the older ones, for which tokens and DDL wait.
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /// The most versions whose chunks can be interleaved. Beyond it, the oldest is judged again.
  private static final int VERSIONS_MAX = 8;

  private record Version(ActorId actor, DbVersion number) {}

  private final LinkedHashMap<Version, Boolean> verdicts = new LinkedHashMap<>();

  /// Null if the link has never been full.
  private @Nullable Moment pausedUntil;

  /// @param isLate see [#AGE_MAX]
  boolean admits(Changeset.Full chunk, boolean isLate, boolean hasRoom, Moment now) {
    if (chunk.coversWholeTransaction()) {
      return decide(isLate, hasRoom, now);
    }
    boolean verdict =
        verdicts.computeIfAbsent(
            new Version(chunk.actor(), chunk.version()), _ -> decide(isLate, hasRoom, now));
    if (verdicts.size() > VERSIONS_MAX) {
      verdicts.pollFirstEntry();
    }
    return verdict;
  }

  private boolean decide(boolean isLate, boolean hasRoom, Moment now) {
    if (!hasRoom) {
      pausedUntil = now.plus(PAUSE);
    }
    return !isLate && !isPaused(now);
  }

  /// Returns whether the link was full a moment ago.
  boolean isPaused(Moment now) {
    return pausedUntil != null && pausedUntil.isAfter(now);
  }
}
