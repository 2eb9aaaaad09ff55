package dev.verdigris.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;

/// Versions that a node needs before it can rely on some changesets, because they may have overwritten
/// cells that those changesets omit. See `docs/design/sync.md#provisional-versions`.
///
/// @param versions by actor, without empty sets
/// @param holders members that have further such versions, which are too many to list
public record Dependencies(SortedMap<ActorId, RangeSet> versions, SortedSet<ActorId> holders) {
  /// The most ranges that one message lists, and the most holders.
  public static final int RANGES_MAX = 4_096;

  public static final Dependencies NONE = of(Collections.emptySortedMap());

  public Dependencies {
    var listed = new TreeMap<>(versions);
    listed.values().removeIf(RangeSet::isEmpty);
    versions = Collections.unmodifiableSortedMap(listed);
    var bounded = new TreeSet<>(holders);
    while (bounded.size() > RANGES_MAX) {
      bounded.pollLast();
    }
    holders = Collections.unmodifiableSortedSet(bounded);
  }

  public static Dependencies of(Map<ActorId, RangeSet> versions) {
    return new Dependencies(new TreeMap<>(versions), Collections.emptySortedSet());
  }

  /// Returns dependencies on everything that a member has.
  public static Dependencies onAllOf(ActorId holder) {
    return new Dependencies(Collections.emptySortedMap(), new TreeSet<>(List.of(holder)));
  }

  public boolean isEmpty() {
    return versions.isEmpty() && holders.isEmpty();
  }

  /// Returns whether more than [#RANGES_MAX] ranges are listed.
  public boolean isTooLarge() {
    return versions.values().stream().mapToLong(RangeSet::rangeCount).sum() > RANGES_MAX;
  }

  /// Returns these dependencies with a holder in place of their versions.
  ///
  /// @param holder has the listed versions
  public Dependencies unlisted(ActorId holder) {
    return new Dependencies(Collections.emptySortedMap(), holders).plus(onAllOf(holder));
  }

  /// Returns these dependencies, or if they are too large, the [#unlisted] ones.
  public Dependencies limited(ActorId holder) {
    return isTooLarge() ? unlisted(holder) : this;
  }

  /// Returns the listed versions of an actor.
  public RangeSet get(ActorId actor) {
    return versions.getOrDefault(actor, RangeSet.EMPTY);
  }

  /// Returns whether any version from `first` to `last` may be among these.
  public boolean intersects(ActorId actor, long first, long last) {
    return !holders.isEmpty() || get(actor).intersects(first, last);
  }

  /// Returns whether both list a common version.
  public boolean overlaps(Dependencies other) {
    return !minus(other).equals(this);
  }

  public Dependencies plus(Dependencies other) {
    if (other.isEmpty()) {
      return this;
    }
    var union = new TreeMap<>(versions);
    other.versions.forEach((actor, added) -> union.merge(actor, added, RangeSet::plus));
    var allHolders = new TreeSet<>(holders);
    allHolders.addAll(other.holders);
    return new Dependencies(union, allHolders);
  }

  /// Removes the versions that `other` lists.
  public Dependencies minus(Dependencies other) {
    return map((actor, listed) -> listed.minus(other.get(actor)));
  }

  /// Replaces the listed versions of each actor.
  public Dependencies map(BiFunction<ActorId, RangeSet, RangeSet> replacement) {
    var replaced = new TreeMap<>(versions);
    replaced.replaceAll(replacement);
    return new Dependencies(replaced, holders);
  }
}
