package dev.verdigris.model;

import java.util.Collections;
import java.util.TreeSet;

/// The provisional versions of a node, each set with the missing versions on which it depends. See
/// `docs/design/sync.md#provisional-versions`.
///
/// @param awaited the node expects sync to deliver these dependencies
/// @param stranded no reachable peer has offered some of these dependencies
public record ProvisionalState(Dependencies awaited, Dependencies stranded) {
  public static final ProvisionalState NONE =
      new ProvisionalState(Dependencies.NONE, Dependencies.NONE);

  public boolean isEmpty() {
    return awaited.isEmpty() && stranded.isEmpty();
  }

  public ProvisionalState plus(ProvisionalState other) {
    return new ProvisionalState(awaited.plus(other.awaited), stranded.plus(other.stranded));
  }

  /// Removes the versions that `whole` lists from both sets.
  public ProvisionalState minus(Dependencies whole) {
    return new ProvisionalState(awaited.minus(whole), stranded.minus(whole));
  }

  /// Returns this state with the writers of those `contested` versions that it lists as further awaited
  /// holders. Storing a version with such a number does not show that the dependency has arrived.
  public ProvisionalState awaitingWritersOf(Dependencies contested) {
    Dependencies listed = contested.map((actor, numbers) -> numbers.intersect(listed(actor)));
    var writers =
        new Dependencies(Collections.emptySortedMap(), new TreeSet<>(listed.versions().keySet()));
    return new ProvisionalState(awaited.plus(writers), stranded);
  }

  /// Returns the versions of an actor that either set lists.
  public RangeSet listed(ActorId actor) {
    return awaited.get(actor).plus(stranded.get(actor));
  }

  /// Like [#settledAmong], for the state of `node`. Its own versions are provisional only if they are listed.
  public RangeSet settledOn(ActorId node, ActorId actor, RangeSet versions) {
    return actor.equals(node) ? versions.minus(listed(actor)) : settledAmong(actor, versions);
  }

  /// Returns those of an actor's `versions` that are not provisional.
  public RangeSet settledAmong(ActorId actor, RangeSet versions) {
    return awaited.holders().isEmpty() && stranded.holders().isEmpty()
        ? versions.minus(awaited.get(actor)).minus(stranded.get(actor))
        : RangeSet.EMPTY;
  }
}
