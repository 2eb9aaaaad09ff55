package dev.verdigris.stability;

import dev.verdigris.model.ActorId;
import java.time.Duration;

/// The member that is holding back tombstone garbage collection.
///
/// @param until this member allows tombstones older than this time to be collected; in seconds
///     since 1970, or 0 if it allows none
/// @param offlineFor how long this node has observed the member to be offline
public record GcBlocker(ActorId member, Reason reason, long until, Duration offlineFor) {
  public enum Reason {
    /// The member is offline.
    AWAY,
    /// This node has not fully caught up with the member since it started.
    NOT_SYNCED,
    /// The member advertises no watermarks yet, because it is in its first day or runs an earlier
    /// release.
    SILENT,
    /// This node has parked versions.
    PARKED,
    /// Nothing is wrong; the watermarks are still propagating.
    BEHIND
  }
}
