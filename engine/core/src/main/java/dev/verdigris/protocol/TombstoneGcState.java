package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Tombstone GC state that survives a restart: the watermarks, and which members must learn of
/// deletions.
///
/// @param appliedWatermark see [GcWatermarks#appliedWatermark]
/// @param gcWatermark see [GcWatermarks#gcWatermark]
/// @param joinWatermark the GC watermark that this node must reach before peers accept its changes;
///     0 once reached
/// @param initialCausalLength see [GcWatermarks#initialCausalLength]
/// @param parked whether the database contains parked versions
/// @param observedFor how long this node has been tracking the absence of members
/// @param members the known members except this node, and the latest absent ones
/// @param removals the members that operators have removed
public record TombstoneGcState(
    long appliedWatermark,
    long gcWatermark,
    long joinWatermark,
    long initialCausalLength,
    boolean parked,
    Duration observedFor,
    SortedMap<ActorId, Absence> members,
    MemberRemovals removals,
    Quorum quorum,
    GcLimits limits) {
  public static final TombstoneGcState NEW =
      new TombstoneGcState(0, 0, 0, 1, false, Duration.ZERO, Collections.emptySortedMap());

  public TombstoneGcState {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
  }

  /// Creates a state without removals, quorum or limits.
  public TombstoneGcState(
      long appliedWatermark,
      long gcWatermark,
      long joinWatermark,
      long initialCausalLength,
      boolean parked,
      Duration observedFor,
      SortedMap<ActorId, Absence> members) {
    this(
        appliedWatermark,
        gcWatermark,
        joinWatermark,
        initialCausalLength,
        parked,
        observedFor,
        members,
        MemberRemovals.NONE,
        Quorum.NONE,
        GcLimits.NONE);
  }

  /// Returns the state of a node that restarts as a new actor in a cluster that garbage-collects
  /// tombstones. Such a node accepts no changes from stale nodes.
  ///
  /// @param now the current time in seconds since 1970
  public static TombstoneGcState joining(long gcWatermark, long now) {
    return new TombstoneGcState(
        now, 0, gcWatermark, 1, false, Duration.ZERO, Collections.emptySortedMap());
  }

  /// Returns whether this node has caught up with the members.
  public boolean hasJoined() {
    return appliedWatermark > 0 && joinWatermark == 0;
  }

  /// @param duration how long the member has been offline, counting only time during which this
  ///     node was running; zero if the member is active
  public record Absence(NodeAddress address, Duration duration) {
    /// The duration that marks a member that was removed, or replaced at its address.
    public static final Duration EXPIRED = Duration.ofDays(1_000_000);

    public boolean isExpired() {
      return duration.equals(EXPIRED);
    }
  }
}
