package dev.verdigris.swim;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// A member as shown to operators.
///
/// @param roundTrips the latest round-trip times, newest first; at most [Rtt#SAMPLES_MAX]
/// @param ring the distance class, from 0 (nearest) to 5 (farthest); null if the distance is unknown
/// @param zoneDistance the round-trip time to the member's latency zone, if this node does not
///     measure the member itself regularly
public record MemberView(
    Identity identity,
    long incarnation,
    Liveness liveness,
    List<Duration> roundTrips,
    @Nullable Integer ring,
    @Nullable Duration zoneDistance) {
  public MemberView {
    roundTrips = List.copyOf(roundTrips);
  }

  public MemberView(
      Identity identity,
      long incarnation,
      Liveness liveness,
      List<Duration> roundTrips,
      @Nullable Integer ring) {
    this(identity, incarnation, liveness, roundTrips, ring, null);
  }

  /// Returns the best estimate of the round-trip time, or null if there is none. Queuing only adds to
  /// a sample, so that of a measured member is the minimum.
  public @Nullable Duration distance() {
    return zoneDistance != null || roundTrips.isEmpty()
        ? zoneDistance
        : Collections.min(roundTrips);
  }

  /// Omits the members that another actor has replaced at their address, so that a host which has
  /// restarted as a new actor appears once. The healthiest member at an address remains or, among
  /// equals, the newest.
  ///
  /// @param self the address of this node, at which no other member can be running
  public static List<MemberView> withoutReplaced(List<MemberView> members, NodeAddress self) {
    BinaryOperator<MemberView> successor =
        BinaryOperator.maxBy(
            Comparator.comparing(MemberView::liveness, Comparator.reverseOrder())
                .thenComparing(member -> member.identity().generation()));
    var byAddress = new LinkedHashMap<NodeAddress, MemberView>();
    members.forEach(member -> byAddress.merge(member.identity().address(), member, successor));
    byAddress.remove(self);
    return List.copyOf(byAddress.values());
  }
}
