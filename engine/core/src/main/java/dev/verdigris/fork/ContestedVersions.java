package dev.verdigris.fork;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.RangeSet;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the versions that may denote more than one transaction, from stored epochs.
public final class ContestedVersions {
  private ContestedVersions() {}

  public static SortedMap<ActorId, RangeSet> of(ActorRecords records) {
    var contested = new TreeMap<ActorId, RangeSet>();
    for (ActorRecord record : records) {
      RangeSet versions = EpochHistory.contested(record.epochs());
      if (!versions.isEmpty()) {
        contested.put(record.actor(), versions);
      }
    }
    return contested;
  }
}
