package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The state of tombstone GC and of member removal that survives a restart.
///
/// @param horizon the store maintains it, so it is loaded but not saved with this state
/// @param parked whether the database contains parked versions; not saved either
/// @param members the known members except this node, and the latest absent ones
/// @param removals the members that operators have removed
public record TombstoneGcState(
    GcHorizon horizon,
    boolean parked,
    ClusterRetention retention,
    SortedMap<ActorId, Absence> members,
    MemberRemovals removals) {
  public static final TombstoneGcState NEW =
      new TombstoneGcState(
          GcHorizon.EMPTY,
          false,
          ClusterRetention.NONE,
          Collections.emptySortedMap(),
          MemberRemovals.NONE);

  public TombstoneGcState {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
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
