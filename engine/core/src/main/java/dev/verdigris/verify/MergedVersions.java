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

  private RangeSet of(ActorId actor) {
    return byActor.getOrDefault(actor, RangeSet.EMPTY);
  }
}
