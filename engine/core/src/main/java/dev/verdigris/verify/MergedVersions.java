package dev.verdigris.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.RangeSet;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The versions that a replica's rows reflect: the complete ones that are neither parked nor
/// contested by a fork, which has a recovery of its own.
public record MergedVersions(SortedMap<ActorId, RangeSet> byActor) {
  public static final MergedVersions NONE = new MergedVersions(Collections.emptySortedMap());

  public MergedVersions {
    byActor = Collections.unmodifiableSortedMap(new TreeMap<>(byActor));
  }

  public boolean contains(Stamp stamp) {
    return of(stamp.site()).contains(stamp.version().value());
  }

  boolean containsAll(MergedVersions other) {
    return other.byActor.entrySet().stream()
        .allMatch(entry -> of(entry.getKey()).containsAll(entry.getValue()));
  }

  MergedVersions plus(MergedVersions other) {
    var union = new TreeMap<>(byActor);
    other.byActor.forEach((actor, versions) -> union.merge(actor, versions, RangeSet::plus));
    return new MergedVersions(union);
  }

  /// Returns how many of the `wanted` versions are missing here. A replica with too many actors lists
  /// only some, and the others are then not counted.
  long countMissing(MergedVersions wanted) {
    boolean listsAll = byActor.keySet().stream().noneMatch(MergedVersions::isSummary);
    return wanted.byActor.entrySet().stream()
        .filter(entry -> !isSummary(entry.getKey()))
        .filter(entry -> listsAll || byActor.containsKey(entry.getKey()))
        .mapToLong(entry -> entry.getValue().minus(of(entry.getKey())).count())
        .sum();
  }

  /// Returns whether this is the invented actor that stands for the omitted ones.
  private static boolean isSummary(ActorId actor) {
    return actor.high() == 0;
  }

  private RangeSet of(ActorId actor) {
    return byActor.getOrDefault(actor, RangeSet.EMPTY);
  }
}
