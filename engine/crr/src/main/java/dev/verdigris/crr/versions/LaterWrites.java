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

  /// The number of versions in `found`, which takes no further ones beyond the limit of a message.
  private int count;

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
      RangeSet known = found.getOrDefault(actor, RangeSet.EMPTY);
      if (count <= Dependencies.RANGES_MAX && !known.contains(written)) {
        found.put(actor, known.plus(written, written));
        count++;
      }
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

  /// Returns the dependencies of the page up to `last`, which cannot be listed if a row has been pruned,
  /// or if there are too many.
  Dependencies dependenciesUpTo(Seq last) {
    return nextSeq <= last.value() || count > Dependencies.RANGES_MAX
        ? Dependencies.onAllOf(sites.actor(Sites.OWN))
        : Dependencies.of(found);
  }
}
