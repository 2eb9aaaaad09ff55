package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.protocol.Need;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides whether a sync client requests the snapshot that a peer offers, instead of changes. The driver then
/// applies the [SnapshotPolicy]. Not thread-safe.
final class SnapshotTrigger {
  /// The most snapshot downloads attempted. If none completes, the client requests changes instead.
  static final int ATTEMPTS_MAX = 3;

  /// A node that is following an import takes no snapshot, which would close its clients' connections.
  private static final Duration PAUSE_AFTER_BULK = Duration.ofHours(1);

  private final ActorId self;
  private final CachedSyncState localState;
  private @Nullable Moment pausedUntil;
  private int attempts;

  SnapshotTrigger(ActorId self, CachedSyncState localState) {
    this.self = self;
    this.localState = localState;
  }

  /// Records that a peer has pushed bulk data after this node had caught up.
  void onBulkPushed(Moment now) {
    pausedUntil = now.plus(PAUSE_AFTER_BULK);
  }

  void recordAttempt() {
    attempts++;
  }

  /// @param needs what the peer has and this node is missing
  boolean prefersSnapshotTo(List<Need> needs, Moment now) {
    return attempts < ATTEMPTS_MAX
        && (pausedUntil == null || now.isAfter(pausedUntil))
        && isMissingMostData(needs);
  }

  private boolean isMissingMostData(List<Need> needs) {
    long balance = 0;
    for (Need need : needs) {
      balance +=
          switch (need) {
            case Need.Whole(_, var versions) -> versions.count();
            case Need.Part _ -> 1;
          };
    }
    for (Map.Entry<ActorId, ActorVersions> entry : localState.state().actors().entrySet()) {
      balance -= entry.getKey().equals(self) ? 0 : entry.getValue().completeVersions().count();
      if (balance < 0) {
        return false;
      }
    }
    return true;
  }
}
