package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;

/// Where a member lives: news of that alone, which says nothing of its health.
///
/// Of two that are told of one member the lesser number is true, since neighbours take the least of
/// their numbers; so it needs neither an order nor the member's own word.
///
/// @param neighbourhood as in [MemberUpdate#neighbourhood], from 1
public record LocalityUpdate(ActorId member, int neighbourhood) {
  /// @throws IllegalArgumentException if the number is out of range
  public LocalityUpdate {
    if (neighbourhood < 1 || neighbourhood > MemberUpdate.NEIGHBOURHOOD_MAX) {
      throw new IllegalArgumentException("neighbourhood " + neighbourhood);
    }
  }
}
