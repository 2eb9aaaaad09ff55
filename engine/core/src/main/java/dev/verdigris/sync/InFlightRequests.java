package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The ranges that a session has requested. They prevent requesting the same data from two peers at
/// once, and reject data that was not requested.
final class InFlightRequests {
  private final TreeMap<ActorId, RangeSet> wholeVersions = new TreeMap<>();
  private final TreeMap<ActorId, NavigableMap<DbVersion, RangeSet>> partialVersions =
      new TreeMap<>();

  void add(Need need) {
    switch (need) {
      case Need.Whole(var actor, var versions) ->
          wholeVersions.merge(actor, RangeSet.of(versions), RangeSet::plus);
      case Need.Part(var actor, var version, var seqs) ->
          partialVersions
              .computeIfAbsent(actor, _ -> new TreeMap<>())
              .merge(version, seqs, RangeSet::plus);
    }
  }

  /// Returns the parts of `need` that have not been requested.
  List<Need> subtractFrom(Need need) {
    var remainder = new ArrayList<Need>();
    switch (need) {
      case Need.Whole(var actor, var versions) -> {
        RangeSet unrequested =
            RangeSet.of(versions).minus(wholeVersions.getOrDefault(actor, RangeSet.EMPTY));
        for (RangeSet.Range range : unrequested.ranges()) {
          remainder.add(new Need.Whole(actor, VersionRange.of(range.first(), range.last())));
        }
      }
      case Need.Part(var actor, var version, var seqs) -> {
        RangeSet unrequested =
            wholeVersions.getOrDefault(actor, RangeSet.EMPTY).contains(version.value())
                ? RangeSet.EMPTY
                : seqs.minus(partOf(actor, version));
        if (!unrequested.isEmpty()) {
          remainder.add(new Need.Part(actor, version, unrequested));
        }
      }
    }
    return remainder;
  }

  /// Returns whether every version in the changeset was requested.
  boolean covers(Changeset changeset) {
    return switch (changeset) {
      case Changeset.Full full ->
          wholeVersions.getOrDefault(full.actor(), RangeSet.EMPTY).contains(full.version().value())
              || !partOf(full.actor(), full.version()).isEmpty();
      case Changeset.Cleared(var actor, var versions) ->
          versionsOf(actor).containsAll(versions.first().value(), versions.last().value());
    };
  }

  /// Returns the versions of an actor of which anything was requested.
  RangeSet versionsOf(ActorId actor) {
    RangeSet requested = wholeVersions.getOrDefault(actor, RangeSet.EMPTY);
    for (DbVersion version : partialVersions.getOrDefault(actor, new TreeMap<>()).keySet()) {
      requested = requested.plus(version.value(), version.value());
    }
    return requested;
  }

  private RangeSet partOf(ActorId actor, DbVersion version) {
    NavigableMap<DbVersion, RangeSet> versions = partialVersions.get(actor);
    return versions == null ? RangeSet.EMPTY : versions.getOrDefault(version, RangeSet.EMPTY);
  }
}
