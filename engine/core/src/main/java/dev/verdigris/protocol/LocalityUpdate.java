package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;

/// Assigns a member to a latency zone. It implies nothing about the member's liveness.
///
/// If two updates for a member disagree, the lower zone number wins, because nearby nodes adopt the
/// lowest of their numbers. Updates therefore need no ordering and need not come from the member
/// itself.
///
/// @param zone see [MemberUpdate#zone]; at least 1
public record LocalityUpdate(ActorId member, int zone) {
  /// @throws IllegalArgumentException if the zone number is out of range
  public LocalityUpdate {
    if (zone < 1 || zone > MemberUpdate.ZONE_MAX) {
      throw new IllegalArgumentException("latency zone number is out of range: " + zone);
    }
  }
}
