package dev.verdigris.protocol;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import java.util.Map;
import java.util.SortedMap;

/// The versions that a node has stored for every actor that it knows, including its own.
public record SyncState(SortedMap<ActorId, ActorVersions> actors) {
  public SyncState {
    actors = ActorRecords.immutable(actors);
  }

  /// Returns a hash of the state. Nodes compare digests before they exchange full states; a
  /// collision only delays repair until either state changes.
  public long digest() {
    long digest = 0;
    for (Map.Entry<ActorId, ActorVersions> entry : actors.entrySet()) {
      ActorVersions actorVersions = entry.getValue();
      digest = mix(mix(digest, entry.getKey().high()), entry.getKey().low());
      digest = mix(mix(digest, actorVersions.head().value()), of(actorVersions.gaps()));
      for (Map.Entry<DbVersion, PartialVersion> partial : actorVersions.partials().entrySet()) {
        digest = mix(mix(digest, partial.getKey().value()), of(partial.getValue().received()));
      }
    }
    return digest;
  }

  private static long of(RangeSet set) {
    long digest = set.rangeCount();
    for (RangeSet.Range range : set.ranges()) {
      digest = mix(mix(digest, range.first()), range.last());
    }
    return digest;
  }
}
