package dev.verdigris.sync;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.time.Moment;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The state of one outgoing sync session.
final class ClientSession {
  final ActorId peer;
  final HorizonCheck check;

  /// The client's progress counter when the session started. If it is unchanged at the end, the
  /// session achieved nothing.
  final long progressAtStart;

  /// The local versions when the session started. The peer has them where its digests are equal.
  ActorRecords recordsAtStart = ActorRecords.EMPTY;

  ProvisionalState peerProvisional = ProvisionalState.NONE;

  /// See [SyncMessage.Epochs#emptied]. Also null if the peer knows the same epochs, and no fork.
  @Nullable Dependencies peerEmptied;

  /// Ranges that the peer has and this node is missing, and that have not been requested yet.
  final ArrayDeque<Need> unrequested = new ArrayDeque<>();

  /// See [SyncMessage.Backlog].
  Dependencies peerBacklog = Dependencies.NONE;

  /// The writers of whose backlog the session has planned a part.
  final Set<ActorId> backlogWriters = new TreeSet<>();

  /// The writers of which the session has discarded [premature DDL][#isPrematureDdl].
  final Set<ActorId> discardedDdlWriters = new TreeSet<>();

  final InFlightRequests requested = new InFlightRequests();

  GcHorizon peerHorizon = GcHorizon.EMPTY;

  /// What the peer said about its own catch-up; null if it is caught up.
  SyncMessage.@Nullable CatchingUp peerCatchingUp;

  boolean isPeerStopping;

  /// The peer's state and time; null until it is received, or if it was rejected.
  SyncMessage.@Nullable State state;

  boolean hasState;

  /// Null if the peer sends its whole state.
  @Nullable GroupComparison comparison;

  int requestsOutstanding;

  /// The size of the snapshot to request before any changes; 0 if there is none.
  long snapshotBytes;

  /// Whether a snapshot is being downloaded from the peer.
  boolean isReceivingSnapshot;

  long changesets;

  /// Whether it has delivered a changeset that was too old to be still in transit or in a batch.
  boolean hasRepairedLoss;

  /// Whether more is missing than fits in one request.
  boolean isFarBehind;

  /// By the local hybrid clock.
  final Timestamp startedAt;

  /// Whether the session ended before the peer had sent everything.
  boolean isBroken;

  /// Whether the session was abandoned because the peer appears to have failed.
  boolean isPeerGone;

  Moment lastActivityAt;

  /// When the last complete response arrived.
  Moment lastResponseAt;

  ClientSession(
      ActorId peer, HorizonCheck check, long progressAtStart, Timestamp startedAt, Moment now) {
    this.startedAt = startedAt;
    this.peer = peer;
    this.check = check;
    this.progressAtStart = progressAtStart;
    lastActivityAt = now;
    lastResponseAt = now;
  }

  /// Returns the groups of which the peer's state has all actors.
  List<ActorGroup> comparedGroups() {
    return comparison == null ? List.of(ActorGroup.ALL) : comparison.differing();
  }

  /// Returns the groups that the peer's state omits because both nodes have the same versions.
  List<ActorGroup> equalGroups() {
    return comparison == null ? List.of() : comparison.equal();
  }

  /// Returns the versions of an actor that the peer is known to have, given the state that it has sent.
  RangeSet peerVersions(SyncState remote, ActorId actor) {
    ActorVersions listed = remote.actors().get(actor);
    if (listed != null) {
      return listed.completeVersions();
    }
    return equalGroups().stream().anyMatch(group -> group.contains(actor))
        ? versionsAtStart(actor)
        : RangeSet.EMPTY;
  }

  /// Returns whether a changeset is DDL that has overtaken an earlier version of its writer, which broadcast or
  /// another session is still delivering, or which this session has discarded.
  ///
  /// DDL waits only for versions that this peer has, because the others may be lost. Nor does it wait for others that
  /// this session has requested: they have arrived before it, and one that cannot be stored must not block it for good.
  ///
  /// @param stored the writer's versions on this node
  boolean isPrematureDdl(Changeset changeset, ActorVersions stored) {
    if (!(changeset instanceof Changeset.Full full) || state == null || !full.changesSchema()) {
      return false;
    }
    return discardedDdlWriters.contains(full.actor())
        || peerVersions(state.state(), full.actor())
            .minus(stored.completeVersions())
            .minus(requested.versionsOf(full.actor()))
            .intersects(0, full.version().value() - 1);
  }

  /// @param stored returns the versions of an actor that the peer is known to have
  PeerVersions describePeer(Function<ActorId, RangeSet> stored) {
    return new PeerVersions(peer, stored, peerProvisional, isPeerStopping);
  }

  RangeSet versionsAtStart(ActorId actor) {
    return recordsAtStart.versionsOf(actor).completeVersions();
  }

  /// Returns the groups in which either node may be stale, but which the peer's state omits.
  List<ActorGroup> unchecked() {
    return comparison == null ? List.of() : comparison.unchecked();
  }

  /// Returns the check of the session that must continue this one's or can use its result, or null.
  @Nullable HorizonCheck followUp(boolean madeProgress) {
    if (!hasState || isBroken || hasAllDifferences()) {
      return null;
    }
    boolean isRejected = state == null;
    boolean isNeeded =
        madeProgress
            ? check.isFollowUp()
            : !unchecked().isEmpty() || check.narrowsSession() && !isRejected;
    return isNeeded ? check.followUp(unchecked(), isRejected) : null;
  }

  /// Returns those of the `contested` versions that may have overwritten cells on the peer.
  Dependencies unrecovered(Dependencies contested) {
    return peerEmptied == null ? Dependencies.NONE : contested.minus(peerEmptied);
  }

  /// Returns whether the versions that the peer has sent, or has found equal, identify all its changes
  /// that this node may be missing. A contested version does not, because this node can have another
  /// transaction with that number.
  boolean identifiesAllChanges(Dependencies contested) {
    return hasAllDifferences()
        && unrecovered(contested)
            .map((actor, numbers) -> numbers.intersect(offered(actor)))
            .isEmpty();
  }

  private RangeSet offered(ActorId actor) {
    return state == null ? versionsAtStart(actor) : peerVersions(state.state(), actor);
  }

  /// Returns whether the peer's state includes everything that this node may be missing.
  boolean hasAllDifferences() {
    return comparison == null || comparison.isComplete();
  }
}
