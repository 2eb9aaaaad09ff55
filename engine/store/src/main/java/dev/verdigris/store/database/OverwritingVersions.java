package dev.verdigris.store.database;

import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.RangeSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Optional;

/// Finds the versions of other actors that may have overwritten cells of a database's own versions.
final class OverwritingVersions {
  private OverwritingVersions() {}

  /// Returns those of `candidates` that have written to the rows of the `own` versions. It returns all
  /// of them if these are too many to list, or if the version log no longer has all those rows.
  static Dependencies among(Dependencies candidates, RangeSet own, ChangesReader changes) {
    if (candidates.isEmpty()) {
      return candidates;
    }
    Dependencies found = Dependencies.NONE;
    for (RangeSet.Range range : own.ranges()) {
      for (long version = range.first(); version <= range.last(); version++) {
        Optional<Dependencies> writers = writersOfRows(new DbVersion(version), changes);
        if (writers.isEmpty() || found.isTooLarge()) {
          return candidates;
        }
        found =
            found.plus(
                writers.get().map((actor, listed) -> listed.intersect(candidates.get(actor))));
      }
    }
    return found;
  }

  /// Returns nothing if they cannot be listed.
  private static Optional<Dependencies> writersOfRows(DbVersion version, ChangesReader changes) {
    var ofChunks = new ArrayList<Dependencies>();
    ChangesReader.Cursor at = ChangesReader.Cursor.START;
    while (at != null) {
      at =
          changes.readForBroadcast(
              version,
              Collections.emptySortedMap(),
              at,
              chunk -> ofChunks.add(((Changeset.Full) chunk).dependencies()));
    }
    return ofChunks.stream().reduce(Dependencies::plus).filter(all -> all.holders().isEmpty());
  }
}
