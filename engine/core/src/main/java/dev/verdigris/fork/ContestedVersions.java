package dev.verdigris.fork;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the versions that may denote more than one transaction, from stored epochs.
public final class ContestedVersions {
  private ContestedVersions() {}

  public static SortedMap<ActorId, RangeSet> of(ActorRecords records) {
    var contested = new TreeMap<ActorId, RangeSet>();
    for (ActorRecord record : records) {
      RangeSet versions = Epoch.contested(record.epochs());
      if (!versions.isEmpty()) {
        contested.put(record.actor(), versions);
      }
    }
    return contested;
  }

  /// Like [#of(ActorRecords)], for the epochs that several nodes know, in any order.
  public static SortedMap<ActorId, RangeSet> of(List<Epoch> epochs) {
    var view = new VersionVectorView(Collections.emptySortedMap());
    epochs.forEach(new EpochHistory(view)::add);
    return of(view.records());
  }
}
