package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Collects the versions that have written to the rows of a local version since its commit, while one
/// page of that version is read.
final class LaterWrites {
  private final Sites sites;
  private final long version;
  private final SortedMap<ActorId, ActorVersions> earlier;
  private final Map<Long, ActorVersions> earlierBySite = new HashMap<>();
  private final SortedMap<ActorId, RangeSet> found = new TreeMap<>();

  /// The first sequence number that was not found in the log, from which pruning removes overwritten rows.
  private long nextSeq;

  /// @param firstSeq the start of the page
  /// @param earlier versions that were stored before the commit; it need not have all of them
  LaterWrites(Sites sites, long version, long firstSeq, SortedMap<ActorId, ActorVersions> earlier) {
    this.sites = sites;
    this.version = version;
    this.earlier = earlier;
    nextSeq = firstSeq;
  }

  void addWritersOf(ClockRow clock) {
    if (clock.hasSentinel()) {
      add(clock.site(), clock.version());
    }
    PackedCells cells = clock.cells();
    for (int column = 0; column < cells.columns(); column++) {
      if (cells.isPresent(column)) {
        add(cells.site(column), cells.version(column));
      }
    }
  }

  private void add(long site, long written) {
    if (site == Sites.OWN ? written > version : !isEarlier(site, written)) {
      ActorId actor = sites.actor(site);
      found.put(actor, found.getOrDefault(actor, RangeSet.EMPTY).plus(written, written));
    }
  }

  private boolean isEarlier(long site, long written) {
    return earlierBySite
        .computeIfAbsent(site, _ -> earlier.getOrDefault(sites.actor(site), ActorVersions.EMPTY))
        .contains(new DbVersion(written));
  }

  /// Records the next entry of the version's log.
  void addLogged(Seq seq) {
    nextSeq += seq.value() == nextSeq ? 1 : 0;
  }

  /// Returns the dependencies of the page up to `last`, which cannot be listed if a row has been pruned.
  Dependencies dependenciesUpTo(Seq last) {
    ActorId self = sites.actor(Sites.OWN);
    return nextSeq <= last.value()
        ? Dependencies.onAllOf(self)
        : Dependencies.of(found).limited(self);
  }
}
