package dev.verdigris.statemachine;

import dev.verdigris.position.ClusterView;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.SyncMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The live members that run a release before 0.4.0, which must not share a cluster with this one.
/// Those releases start a sync without a hash of their records.
final class OutdatedMembers {
  private final ClusterView cluster;

  /// A member that restarts has another identity, and so ceases to be outdated.
  private final Set<Identity> found = new HashSet<>();

  OutdatedMembers(ClusterView cluster) {
    this.cluster = cluster;
  }

  void onSyncAccepted(SyncMessage.Start first) {
    if (first.recordsHash() == 0) {
      List<Identity> live = cluster.liveIdentities();
      found.retainAll(new HashSet<>(live));
      live.stream().filter(member -> member.actor().equals(first.from())).forEach(found::add);
    }
  }

  List<Identity> live() {
    return found.isEmpty()
        ? List.of()
        : cluster.liveIdentities().stream().filter(found::contains).toList();
  }
}
