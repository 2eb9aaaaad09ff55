package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Timestamp;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An occurrence to log or count. Drivers report events and may react to them; the protocols never
/// do.
public sealed interface Event {
  record MemberUp(Identity member) implements Event {}

  /// @param accusers the nodes known to have failed to reach the member, possibly including this
  ///     one
  record MemberSuspected(Identity member, List<ActorId> accusers) implements Event {
    public MemberSuspected {
      accusers = List.copyOf(accusers);
    }
  }

  /// A suspected member has refuted the suspicion.
  record MemberCleared(Identity member) implements Event {}

  /// A member has not answered a direct ping of this node in time. It may still answer a helper.
  record PingUnanswered(Identity member) implements Event {}

  record MemberDown(Identity member, DownReason reason) implements Event {}

  /// Why this node considers a member down.
  enum DownReason {
    /// The member notified this node that it was leaving.
    LEFT,
    /// This node failed to reach the member, and the suspicion was not refuted in time.
    UNRESPONSIVE,
    /// Another member reported it as down, because it left or failed.
    REPORTED,
    /// This node moved to a different cluster.
    OTHER_CLUSTER
  }

  /// This node was suspected and refuted the suspicion.
  record SuspicionRefuted(long incarnation) implements Event {}

  /// This node took a new identity because peers declared it down or an operator requested it.
  record Rejoined(Identity self) implements Event {}

  /// Another node runs with the same actor ID, on a copy of this node's database. The two nodes
  /// assign the same version numbers to different transactions.
  record DuplicateActorId(Identity other) implements Event {}

  /// Two copies of an actor's database have been in use, so its version numbers may be ambiguous.
  ///
  /// @param isSelf whether it is this node's actor, which must then end
  record ActorForked(ActorId actor, boolean isSelf) implements Event {}

  /// This node has begun or finished recovering from forks.
  ///
  /// @param unresolved the forked actors; empty if the recovery is complete
  record ForkRecovery(List<ActorId> unresolved) implements Event {
    public ForkRecovery {
      unresolved = List.copyOf(unresolved);
    }
  }

  record LeftCluster() implements Event {}

  /// This node has applied everything that its peers had when it met them. Emitted once per start.
  ///
  /// @param after the time since the start
  /// @param peers the peers that it was compared with
  record CaughtUp(Duration after, List<ActorId> peers) implements Event {
    public CaughtUp {
      peers = List.copyOf(peers);
    }
  }

  /// This node has found no peer to catch up with, and acts on its own data until it does.
  record CatchUpTimedOut(Duration after) implements Event {}

  /// An operator has declared a member permanently gone.
  ///
  /// @param isSelf whether the member is this node, which then revokes the removal
  record MemberRemoved(ActorId member, boolean isSelf) implements Event {}

  /// Changesets were dropped because a queue was full. Sync will fetch them again.
  record ChangesDropped(Queue queue, int count) implements Event {}

  enum Queue {
    /// The queue of changesets to send to peers.
    BROADCAST,
    /// The queue of changesets to apply to the local database.
    INTAKE
  }

  record SyncStarted(SyncId session, ActorId peer) implements Event {}

  /// @param changesets the number of changesets received; always 0 on the server side
  record SyncEnded(SyncId session, ActorId peer, SyncEnd end, long changesets) implements Event {}

  /// A peer's clock is ahead by more than the maximum drift, so the local clock does not advance to
  /// it. If it is more than a year ahead, the peer is not accepted as a member until the clocks are
  /// closer.
  record ClockDrift(ActorId peer, Timestamp peerTime) implements Event {}

  /// A peer's clock is behind the local clock by `lag`. A zero lag means that the clock has
  /// recovered.
  record ClockBehind(ActorId peer, Duration lag) implements Event {}

  /// Most peers' clocks agree with each other, and the local clock differs from them. `ahead` is
  /// negative if the local clock is behind.
  record LocalClockSkewed(Duration ahead) implements Event {}

  /// The wall clock was more than a year ahead and has been corrected, so the hybrid clock was
  /// reset to it.
  record ClockSetBack(Timestamp from, Timestamp to) implements Event {}

  /// The wall clock shows a time before this software existed, so it has not been set.
  record ClockUnset(Timestamp wallTime) implements Event {}

  /// A peer has a version written by this actor that the local database is missing: the database is
  /// an old copy or has lost its latest writes. This node would reuse those version numbers, and
  /// peers would mistake the new transactions for the ones they already have.
  record HistoryLost(ActorId peer, DbVersion peerHead, DbVersion localHead) implements Event {}

  /// This node has become stale, or has ceased to be so. A stale node lacks deletions whose tombstones
  /// a peer has collected, and the two exchange no changes until it has compared its keys.
  ///
  /// @param peer that peer, or null if this node is no longer stale
  record Staleness(@Nullable ActorId peer) implements Event {}

  /// A node that is expected to be running cannot be reached.
  ///
  /// @param target an address, or a configured name that does not resolve
  /// @param duration how long the target has been unreachable
  /// @param reason a human-readable cause
  record Unreachable(String target, Duration duration, String reason) implements Event {}

  /// A target that was reported as [Unreachable] can be reached again.
  record ReachableAgain(String target, Duration downtime) implements Event {}

  /// This node has no peers although it is trying to find some.
  ///
  /// @param duration how long it has been isolated
  /// @param attempts the results for some of the targets that it tried
  record Isolated(Duration duration, List<ConnectionAttempt> attempts) implements Event {
    public Isolated {
      attempts = List.copyOf(attempts);
    }
  }

  /// The result of trying to connect to a bootstrap target.
  ///
  /// @param connected whether a node at the target accepted the connection
  /// @param failureReason a human-readable cause; null if the target is reachable or the result is
  ///     not known yet
  record ConnectionAttempt(String target, boolean connected, @Nullable String failureReason) {}
}
