package dev.verdigris.position;

import dev.verdigris.fork.ForkDetector;
import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.ProgressBody;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Finds out when this node has the transactions of all branches of a fork.
///
/// A contested transaction is reissued under an actor that only its issuer knows. So this node asks
/// every live member to finish reissuing, and then waits for everything that those members have.
final class RecoveryBarriers {
  /// A report has the actors that started last. Those that reissue a transaction are new.
  private static final int REPORTED_ACTORS_MAX = 32_768;

  private static final class Barrier {
    private final long contested;

    /// How many contested versions were stored. Further ones may come from a member that has not been asked.
    private final long stored;

    private final Set<ActorId> reported = new TreeSet<>();
    private final SortedMap<ActorId, Long> needed = new TreeMap<>();

    /// The members that have had their turn in the current round of requests.
    private final Set<ActorId> asked = new TreeSet<>();

    private boolean isWanted;
    private boolean hasPassed;
    private boolean hasPassedAmongLive;

    private Barrier(long contested, long stored) {
      this.stored = stored;
      this.contested = contested;
    }
  }

  private final ClusterView cluster;
  private final VersionVectorView versions;
  private final ForkDetector forks;
  private final Sender sender;

  /// At most one for each forked actor.
  private final SortedMap<ActorId, Barrier> barriers = new TreeMap<>();

  RecoveryBarriers(
      ClusterView cluster, VersionVectorView versions, ForkDetector forks, Sender sender) {
    this.cluster = cluster;
    this.versions = versions;
    this.forks = forks;
    this.sender = sender;
  }

  /// Returns whether the fork is recovered on this node. If not, the next [#tick] works towards that.
  boolean hasPassed(ActorId forked) {
    long contested = forks.contested(forked).count();
    long stored =
        forks.contested(forked).intersect(versions.get(forked).completeVersions()).count();
    Barrier barrier = barriers.get(forked);
    if (barrier == null || barrier.contested != contested || barrier.stored != stored) {
      barrier = new Barrier(contested, stored);
      barriers.put(forked, barrier);
    }
    barrier.isWanted = !barrier.hasPassed;
    return barrier.hasPassed;
  }

  /// Returns whether [#hasPassed] has just returned false only because a copy of the writer may be down.
  boolean awaitsOnlyWriter(ActorId forked) {
    Barrier barrier = barriers.get(forked);
    return barrier != null && barrier.hasPassedAmongLive && isWriterAbsent(forked);
  }

  void tick() {
    barriers.forEach((forked, barrier) -> {
      if (barrier.isWanted && !forks.isRecovering(forked)) {
        barrier.isWanted = false;
        advance(forked, barrier);
      }
    });
  }

  private void advance(ActorId forked, Barrier barrier) {
    List<Identity> live = cluster.liveIdentities();
    barrier
        .needed
        .entrySet()
        .removeIf(need -> completeUpTo(versions.get(need.getKey())) >= need.getValue());
    Set<ActorId> liveActors = live.stream().map(Identity::actor).collect(Collectors.toSet());
    if (!barrier.needed.isEmpty() && !liveActors.containsAll(barrier.reported)) {
      // What that member has reported may be lost with it.
      barrier.reported.clear();
      barrier.needed.clear();
    }
    List<Identity> awaited =
        live.stream().filter(member -> !barrier.reported.contains(member.actor())).toList();
    askNext(awaited, forked, barrier);
    barrier.hasPassedAmongLive =
        awaited.isEmpty()
            && barrier.needed.isEmpty()
            && !cluster.isJoining()
            && !cluster.isIsolated();
    // The writer may have the only copy, and is down for a moment while it becomes a new actor.
    barrier.hasPassed = barrier.hasPassedAmongLive && !isWriterAbsent(forked);
  }

  /// Each copy of the writer continues as a new actor, which nothing links to the forked one. So any
  /// member counts that may have begun after the fork.
  private boolean isWriterAbsent(ActorId forked) {
    long forkedAt = Epoch.firstForkSeconds(List.copyOf(forks.epochs(forked)));
    return cluster.absentMembers().stream()
        .anyMatch(member -> member.actor().equals(forked) || mayHaveBegunSince(member, forkedAt));
  }

  private boolean mayHaveBegunSince(Identity member, long unixSeconds) {
    return member.generation().unixSeconds() >= unixSeconds
        && forks.epochs(member.actor()).stream()
            .allMatch(epoch -> epoch.startSeconds() >= unixSeconds);
  }

  private void askNext(List<Identity> awaited, ActorId forked, Barrier barrier) {
    if (awaited.stream().allMatch(member -> barrier.asked.contains(member.actor()))) {
      barrier.asked.clear();
    }
    var request =
        new ProgressBody.RecoveryRequest(
            forked, barrier.contested, List.copyOf(forks.epochs(forked)));
    int left = ReplicaWait.NEW_PEERS_PER_TICK_MAX;
    for (Identity member : awaited) {
      if (left > 0 && barrier.asked.add(member.actor())) {
        left--;
        sender.send(member.address(), request);
      }
    }
  }

  /// The epochs of the request must have been merged already.
  void onRequest(Identity from, ProgressBody.RecoveryRequest request) {
    if (!forks.isRecovering(request.forked())) {
      var stored = new TreeMap<ActorId, Long>();
      versions.records().stream(ActorGroup.ALL)
          .filter(ActorRecord::hasVersions)
          .sorted(Comparator.comparingLong(RecoveryBarriers::newestEpoch).reversed())
          .limit(REPORTED_ACTORS_MAX)
          .forEach(record -> stored.put(record.actor(), completeUpTo(record.versions())));
      sender.send(
          from.address(),
          new ProgressBody.RecoveryReport(request.forked(), request.contested(), stored));
    }
  }

  void onReport(Identity from, ProgressBody.RecoveryReport report) {
    Barrier barrier = barriers.get(report.forked());
    if (barrier != null
        && !barrier.hasPassed
        && barrier.contested == report.contested()
        && barrier.reported.add(from.actor())) {
      report.stored().forEach((actor, version) -> barrier.needed.merge(actor, version, Math::max));
    }
  }

  private static long completeUpTo(ActorVersions versions) {
    RangeSet complete = versions.completeVersions();
    return complete.contains(1) ? complete.ranges().getFirst().last() : 0;
  }

  /// The actors of reissued versions rank as the newest.
  private static long newestEpoch(ActorRecord record) {
    return Epoch.mayBeOfReissue(record.epochs()) ? Long.MAX_VALUE : record.epochs().getLast().id();
  }
}
