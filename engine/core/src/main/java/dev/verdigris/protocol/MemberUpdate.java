package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import java.util.List;

/// A membership update, as gossiped between members.
///
/// @param incarnation starts at 0; only the member itself increments it, to refute a suspicion
/// @param accusers the distinct nodes that independently failed to reach the member, at most
///     [#ACCUSERS_MAX]; empty if the member is alive. If it is down, the node whose suspicion
///     timed out, or none if the member left or the sender does not know the reason
/// @param zone the latency zone: a number from 1 to [#ZONE_MAX] shared by members that are close to
///     each other, or 0 if the member has no close peers or the zone is not specified. It only
///     decreases within a generation
public record MemberUpdate(
    Identity member, long incarnation, Liveness liveness, List<ActorId> accusers, int zone) {
  /// The most accusers that an update lists. More would not shorten the suspicion timeout further.
  public static final int ACCUSERS_MAX = 4;

  public static final int ZONE_MAX = (1 << 28) - 1;

  /// @throws IllegalArgumentException if `accusers` or `zone` is outside the documented limits
  public MemberUpdate {
    accusers = List.copyOf(accusers);
    if (accusers.size() > accusersMax(liveness)
        || accusers.size() > 1 && accusers.stream().distinct().count() != accusers.size()) {
      throw new IllegalArgumentException(
          "invalid accusers for a member in state " + liveness + ": " + accusers);
    }
    if (zone < 0 || zone > ZONE_MAX) {
      throw new IllegalArgumentException("latency zone number is out of range: " + zone);
    }
  }

  private static int accusersMax(Liveness liveness) {
    return switch (liveness) {
      case ALIVE -> 0;
      case SUSPECT -> ACCUSERS_MAX;
      case DOWN -> 1;
    };
  }

  /// Returns whether a node declared the member down because it did not respond.
  public boolean isVerdict() {
    return liveness == Liveness.DOWN && !accusers.isEmpty();
  }

  /// Creates an update without a zone.
  public MemberUpdate(
      Identity member, long incarnation, Liveness liveness, List<ActorId> accusers) {
    this(member, incarnation, liveness, accusers, 0);
  }

  /// Creates an update without accusers or a zone.
  public MemberUpdate(Identity member, long incarnation, Liveness liveness) {
    this(member, incarnation, liveness, List.of(), 0);
  }
}
