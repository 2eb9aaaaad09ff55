package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The difference between an actor's new and persisted versions, as table rows to delete and
/// insert.
///
/// @param head the new head
/// @param removedGaps persisted gaps that no longer exist with the same bounds
/// @param addedGaps new gaps; they overlap no other gap once `removedGaps` are deleted
/// @param updatedPartials new or changed partial versions, with their current progress
/// @param removedPartials versions that were partial and are now complete
public record VersionVectorDelta(
    ActorId actor,
    DbVersion head,
    List<RangeSet.Range> removedGaps,
    List<RangeSet.Range> addedGaps,
    NavigableMap<DbVersion, PartialVersion> updatedPartials,
    SortedSet<DbVersion> removedPartials) {
  public VersionVectorDelta {
    removedGaps = List.copyOf(removedGaps);
    addedGaps = List.copyOf(addedGaps);
    updatedPartials =
        updatedPartials.isEmpty()
            ? Collections.emptyNavigableMap()
            : Collections.unmodifiableNavigableMap(new TreeMap<>(updatedPartials));
    removedPartials =
        removedPartials.isEmpty()
            ? Collections.emptySortedSet()
            : Collections.unmodifiableSortedSet(new TreeSet<>(removedPartials));
  }

  static VersionVectorDelta between(ActorId actor, ActorVersions before, ActorVersions after) {
    if (before.isComplete() && after.isComplete()) {
      return new VersionVectorDelta(
          actor,
          after.head(),
          List.of(),
          List.of(),
          Collections.emptyNavigableMap(),
          Collections.emptySortedSet());
    }
    var updatedPartials = new TreeMap<>(after.partials());
    updatedPartials
        .entrySet()
        .removeIf(partial -> partial.getValue().equals(before.partials().get(partial.getKey())));
    var removedPartials = new TreeSet<>(before.partials().keySet());
    removedPartials.removeAll(after.partials().keySet());
    return new VersionVectorDelta(
        actor,
        after.head(),
        onlyInFirst(before.gaps(), after.gaps()),
        onlyInFirst(after.gaps(), before.gaps()),
        updatedPartials,
        removedPartials);
  }

  /// Returns the ranges of `first` that do not occur in `second` with the same bounds. Both sets
  /// are in ascending order.
  private static List<RangeSet.Range> onlyInFirst(RangeSet first, RangeSet second) {
    var only = new ArrayList<RangeSet.Range>();
    List<RangeSet.Range> others = second.ranges();
    int at = 0;
    for (RangeSet.Range range : first.ranges()) {
      while (at < others.size() && others.get(at).first() < range.first()) {
        at++;
      }
      if (at == others.size() || !others.get(at).equals(range)) {
        only.add(range);
      }
    }
    return only;
  }
}
