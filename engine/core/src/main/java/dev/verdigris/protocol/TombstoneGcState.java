package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a node must know after a restart of who has to hear of deletions.
///
/// @param held see [GcWatermarks#held]
/// @param fence see [GcWatermarks#fence]
/// @param door the fence behind which the node has to get before others hear it; 0 if it is there
/// @param firstLife see [GcWatermarks#firstLife]
/// @param parked whether versions are parked in the database
/// @param watched for how long the node has counted who is away
/// @param members everyone who is known but the node itself
public record TombstoneGcState(
    long held,
    long fence,
    long door,
    long firstLife,
    boolean parked,
    Duration watched,
    SortedMap<ActorId, Absence> members) {
  public static final TombstoneGcState NEW =
      new TombstoneGcState(0, 0, 0, 1, false, Duration.ZERO, Collections.emptySortedMap());

  public TombstoneGcState {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
  }

  /// Of a node that begins anew where deletions are forgotten: it takes nothing from others who
  /// are left behind.
  ///
  /// @param now in seconds since 1970
  public static TombstoneGcState joining(long fence, long now) {
    return new TombstoneGcState(
        now, 0, fence, 1, false, Duration.ZERO, Collections.emptySortedMap());
  }

  /// Whether the node holds what members hold.
  public boolean hasJoined() {
    return held > 0 && door == 0;
  }

  /// @param lasting how long the member has been away, as far as we were there to see it; zero
  ///     if it is present
  public record Absence(NodeAddress address, Duration lasting) {
    /// Of a member that is not waited for any more.
    public static final Duration OVER = Duration.ofDays(1_000_000);

    public boolean isOver() {
      return lasting.equals(OVER);
    }
  }
}
