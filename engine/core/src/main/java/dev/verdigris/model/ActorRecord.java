package dev.verdigris.model;

import static dev.verdigris.hash.SplitMix64.mix;

import java.util.List;
import java.util.Map;

/// What a node knows about one actor.
///
/// @param epochs in ID order
public record ActorRecord(ActorId actor, ActorVersions versions, List<Epoch> epochs) {
  public ActorRecord {
    epochs = List.copyOf(epochs);
  }

  public boolean hasVersions() {
    return versions.head().value() > 0;
  }

  /// Returns a hash that nodes compare, so it must never change.
  long hash() {
    long hash = mix(mix(mix(actor.high()), actor.low()), versions.head().value());
    hash = mixRanges(hash, versions.gaps());
    for (Map.Entry<DbVersion, PartialVersion> partial : versions.partials().entrySet()) {
      hash = mixRanges(mix(hash, partial.getKey().value()), partial.getValue().received());
    }
    for (Epoch epoch : epochs) {
      hash = mix(mix(mix(hash, epoch.id()), epoch.first()), epoch.last());
    }
    return hash;
  }

  private static long mixRanges(long seed, RangeSet set) {
    long hash = mix(seed, set.rangeCount());
    if (!set.isEmpty()) {
      for (RangeSet.Range range : set.ranges()) {
        hash = mix(mix(hash, range.first()), range.last());
      }
    }
    return hash;
  }
}
