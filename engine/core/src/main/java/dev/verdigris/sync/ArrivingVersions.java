package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Need;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// The versions of bulk data that broadcast is delivering: a chunk has arrived a moment ago, and it or the
/// others may not be stored yet. Sync leaves them to a later round, so that they cross the link once.
final class ArrivingVersions {
  /// Beyond this, the version whose last chunk is oldest may be requested again.
  private static final int VERSIONS_MAX = 1_024;

  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

  private record Version(ActorId actor, DbVersion number) {}

  /// The time of each version's last chunk, oldest first.
  private final LinkedHashMap<Version, Moment> arrivals = new LinkedHashMap<>();

  void onPushed(Changeset.Full chunk, Moment now) {
    arrivals.putLast(new Version(chunk.actor(), chunk.version()), now);
    expire(now);
  }

  private void expire(Moment now) {
    while (arrivals.size() > VERSIONS_MAX
        || !arrivals.isEmpty()
            && now.since(arrivals.firstEntry().getValue()).compareTo(PAUSE_MAX) > 0) {
      arrivals.pollFirstEntry();
    }
  }

  /// Returns the needs without these versions.
  List<Need> subtractFrom(List<Need> needs, Moment now) {
    expire(now);
    if (arrivals.isEmpty()) {
      return needs;
    }
    var arriving = new LinkedHashMap<ActorId, RangeSet>();
    for (Version version : arrivals.keySet()) {
      long number = version.number().value();
      arriving.merge(version.actor(), RangeSet.of(number, number), RangeSet::plus);
    }
    var rest = new ArrayList<Need>();
    for (Need need : needs) {
      rest.addAll(Needs.without(need, arriving.getOrDefault(need.actor(), RangeSet.EMPTY)));
    }
    return rest;
  }
}
