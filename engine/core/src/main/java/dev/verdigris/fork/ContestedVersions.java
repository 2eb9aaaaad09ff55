package dev.verdigris.fork;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the versions that may denote more than one transaction, from a list of stored epochs.
public final class ContestedVersions {
  private ContestedVersions() {}

  public static SortedMap<ActorId, RangeSet> of(List<Epoch> epochs) {
    var history = new EpochHistory();
    epochs.forEach(history::add);
    var contested = new TreeMap<ActorId, RangeSet>();
    history.actors().forEach(actor -> contested.put(actor, history.contested(actor)));
    return contested;
  }
}
