package dev.verdigris.versionvector;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Partial;
import dev.verdigris.model.RangeSet;
import java.util.TreeMap;

/// How one actor's book changes. Pure; in any order, with any repetition, the same recordings give
/// the same book.
final class Transitions {
  private Transitions() {}

  /// As [#wholesHeld] for one, which mostly is the next.
  static ActorVersions wholeHeld(ActorVersions before, DbVersion version) {
    return version.value() == before.head().value() + 1
        ? new ActorVersions(version, before.gaps(), before.partials())
        : wholesHeld(before, RangeSet.of(version.value(), version.value()));
  }

  /// Records that these versions are held whole. What lies between the head and a new version
  /// becomes a gap.
  static ActorVersions wholesHeld(ActorVersions before, RangeSet versions) {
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

  /// Records that `soFar` of the version is held.
  static ActorVersions partHeld(ActorVersions before, DbVersion version, Partial soFar) {
    var partials = new TreeMap<>(before.partials());
    partials.put(version, soFar);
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
