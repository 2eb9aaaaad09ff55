package dev.verdigris.versionvector;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import java.util.TreeMap;

/// Pure functions that update one actor's versions. The result does not depend on the order or
/// repetition of the updates.
final class Transitions {
  private Transitions() {}

  /// Like [#withCompleteVersions] for one version, with a fast path for the version after the head.
  static ActorVersions withCompleteVersion(ActorVersions before, DbVersion version) {
    return version.value() == before.head().value() + 1
        ? new ActorVersions(version, before.gaps(), before.partials())
        : withCompleteVersions(before, RangeSet.of(version.value(), version.value()));
  }

  /// Marks the versions as complete. Versions between the old head and a new version become a gap.
  static ActorVersions withCompleteVersions(ActorVersions before, RangeSet versions) {
    var partials = new TreeMap<>(before.partials());
    partials.keySet().removeIf(version -> versions.contains(version.value()));
    DbVersion head = before.head();
    RangeSet gaps = before.gaps();
    for (RangeSet.Range range : versions.ranges()) {
      gaps = gapsUpTo(head, range.first(), gaps);
      head = max(head, new DbVersion(range.last()));
    }
    return new ActorVersions(head, gaps.minus(versions), partials);
  }

  /// Records the progress of a partially received version.
  static ActorVersions withPartialVersion(
      ActorVersions before, DbVersion version, PartialVersion progress) {
    var partials = new TreeMap<>(before.partials());
    partials.put(version, progress);
    RangeSet gaps =
        gapsUpTo(before.head(), version.value(), before.gaps())
            .minus(version.value(), version.value());
    return new ActorVersions(max(before.head(), version), gaps, partials);
  }

  private static RangeSet gapsUpTo(DbVersion head, long version, RangeSet gaps) {
    return version > head.value() + 1 ? gaps.plus(head.value() + 1, version - 1) : gaps;
  }

  private static DbVersion max(DbVersion a, DbVersion b) {
    return a.isAfter(b) ? a : b;
  }
}
