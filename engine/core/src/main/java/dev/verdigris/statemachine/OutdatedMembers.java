package dev.verdigris.statemachine;

import dev.verdigris.position.ClusterView;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.SyncMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The live members that run a release before 0.5.0, which must not share a cluster with this one.
/// Those releases cannot compare keys.
final class OutdatedMembers {
  private final ClusterView cluster;

  /// A member that restarts has another identity, and so ceases to be outdated.
  private final Set<Identity> found = new HashSet<>();

  OutdatedMembers(ClusterView cluster) {
    this.cluster = cluster;
  }

  void onSyncAccepted(SyncMessage.Start first) {
    // For a consistent read, release 0.5.0 omits the epoch digest and all that follows it.
    if (first.epochDigest() != null && !first.comparesKeys()) {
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
