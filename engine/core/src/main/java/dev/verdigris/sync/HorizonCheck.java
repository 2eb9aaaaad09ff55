package dev.verdigris.sync;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.GcHorizon;
import java.util.List;

/// How far a client has tested whether it or a server is stale, at the start of a session.
///
/// One missed deletion makes a node stale, so the test needs every group of actors that differs. If
/// one session cannot list them all, follow-up sessions with the same server list the rest, and then
/// fetch the changes.
///
/// @param horizon the local horizon when the first session began
/// @param unchecked the ID prefixes of the actors that no earlier session has tested
/// @param hasFailed whether an earlier session has found a node stale. The test continues, because
///     both may be stale, and each would otherwise wait for the other
record HorizonCheck(GcHorizon horizon, RangeSet unchecked, boolean isFollowUp, boolean hasFailed) {
  static HorizonCheck of(GcHorizon horizon) {
    return new HorizonCheck(horizon, prefixes(List.of(ActorGroup.ALL)), false, false);
  }

  HorizonCheck followUp(List<ActorGroup> remaining, boolean failed) {
    return new HorizonCheck(horizon, unchecked.intersect(prefixes(remaining)), true, failed);
  }

  /// Returns whether the session lists only the groups that the test [#needs].
  boolean narrowsSession() {
    return isFollowUp && !unchecked.isEmpty();
  }

  boolean needs(ActorGroup group) {
    RangeSet.Range range = prefixes(group);
    return unchecked.intersects(range.first(), range.last());
  }

  boolean mayFindServerStale(List<ActorGroup> remaining) {
    return remaining.stream().flatMap(horizon::entries).findAny().isPresent();
  }

  private static RangeSet prefixes(List<ActorGroup> groups) {
    return RangeSet.ofAll(groups.stream().map(HorizonCheck::prefixes).toList());
  }

  /// Returns the prefixes of [ActorGroup#DIGITS_MAX] digits that a group contains.
  private static RangeSet.Range prefixes(ActorGroup group) {
    long count = 1L << 4 * (ActorGroup.DIGITS_MAX - group.digits());
    long first = group.prefix() * count;
    return new RangeSet.Range(first, first + count - 1);
  }
}
