package dev.verdigris.model;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/// Versions that a node needs before it can rely on some changesets, because they may have overwritten
/// cells that those changesets omit. See `docs/design/sync.md#provisional-versions`.
///
/// @param versions by actor, without empty sets. Beyond [#RANGES_MAX] ranges, none are listed
/// @param isUnknown whether there are too many to list, so that any version may be among them
public record Dependencies(SortedMap<ActorId, RangeSet> versions, boolean isUnknown) {
  public static final int RANGES_MAX = 4_096;

  public static final Dependencies NONE = of(Map.of());
  public static final Dependencies UNKNOWN = new Dependencies(new TreeMap<>(), true);

  public Dependencies {
    var listed = new TreeMap<>(versions);
    listed.values().removeIf(RangeSet::isEmpty);
    isUnknown |= listed.values().stream().mapToLong(RangeSet::rangeCount).sum() > RANGES_MAX;
    versions = isUnknown ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(listed);
  }

  public static Dependencies of(Map<ActorId, RangeSet> versions) {
    return new Dependencies(new TreeMap<>(versions), false);
  }

  public boolean isEmpty() {
    return versions.isEmpty() && !isUnknown;
  }

  /// Returns the listed versions of an actor.
  public RangeSet get(ActorId actor) {
    return versions.getOrDefault(actor, RangeSet.EMPTY);
  }

  /// Returns whether any version from `first` to `last` may be among these.
  public boolean intersects(ActorId actor, long first, long last) {
    return isUnknown || get(actor).intersects(first, last);
  }

  public Dependencies plus(Dependencies other) {
    if (other.isEmpty()) {
      return this;
    }
    var union = new TreeMap<>(versions);
    other.versions.forEach((actor, added) -> union.merge(actor, added, RangeSet::plus));
    return new Dependencies(union, isUnknown || other.isUnknown);
  }

  /// Removes the versions that `other` lists.
  public Dependencies minus(Dependencies other) {
    return map((actor, listed) -> listed.minus(other.get(actor)));
  }

  /// Replaces the listed versions of each actor.
  public Dependencies map(BiFunction<ActorId, RangeSet, RangeSet> replacement) {
    var replaced = new TreeMap<>(versions);
    replaced.replaceAll(replacement);
    return new Dependencies(replaced, isUnknown);
  }
}
