package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tracks the versions that may be stored without their effect. Confined to the event loop.
///
/// A changeset omits the cells that were overwritten on its sender, so its receiver shows older values
/// until it also has the overwriting versions. Those can in turn be incomplete. This class therefore
/// keeps one *awaited* set, of such changesets and of all their [Dependencies]. The versions in the set are
/// *provisional* until every one of them is stored. If one seems lost, the set is
/// [stranded][StrandedVersions]. See `docs/design/sync.md#provisional-versions`.
public final class ProvisionalVersions {
  /// How long the versions of a holder that cannot return get to arrive, for example from its next actor.
  static final Duration DEPARTED_HOLDER_WAIT = Duration.ofSeconds(10);

  /// Replaces `unavailableAfter` while a client or a peer waits for a position.
  static final Duration UNAVAILABLE_WHILE_WAITING = Duration.ofSeconds(5);

  /// A version that no peer has offered for this long may be lost with its writer. The set is then
  /// [stranded][StrandedVersions], so that it does not hold back the versions of later syncs.
  private final Duration unavailableAfter;

  private final ActorId self;
  private final VersionVectorView stored;
  private final StrandedVersions stranded;
  private final UnofferedVersions unoffered;
  private final AwaitedHolders holders;

  /// The provisional versions. While it has holders, every version is provisional.
  private Dependencies awaited = Dependencies.NONE;

  /// The incomplete versions of which a chunk has arrived while `awaited` was not empty. They depend on it,
  /// but join it only once they are complete, because their other chunks may be lost with the writer.
  private Dependencies partial = Dependencies.NONE;

  /// The numbers that a fork has reused. A dependency on one of them needs a holder instead.
  private Dependencies contested = Dependencies.NONE;

  /// What the database has; null if that is not known, because a batch has failed.
  private @Nullable ProvisionalState saved = ProvisionalState.NONE;

  /// The stranded versions at the last batch, even if that has failed.
  private Dependencies strandedAtBatch = Dependencies.NONE;

  /// Whether the database may still await something although `awaited` was emptied.
  private boolean hasUnsavedRelease;

  public ProvisionalVersions(ActorId self, VersionVectorView stored, Duration unavailableAfter) {
    this.unavailableAfter = unavailableAfter;
    this.self = self;
    this.stored = stored;
    stranded = new StrandedVersions(self, stored);
    unoffered = new UnofferedVersions(stored);
    holders = new AwaitedHolders(self);
  }

  /// Resumes with the last result of [#takeUnsaved] that the database has stored.
  public void load(ProvisionalState persisted) {
    saved = persisted;
    awaited = persisted.awaited();
    stranded.add(persisted.stranded());
    strandedAtBatch = stranded.versions();
    holders.addAll(awaited.holders());
    onVersionsChanged();
  }

  /// Updates the contested versions. Call it before [#load], and after merging epochs.
  public void setContested(Dependencies current) {
    if (!current.equals(contested)) {
      awaited =
          new ProvisionalState(awaited, stranded.versions())
              .awaitingWritersOf(current.minus(contested))
              .awaited();
      var writers = new TreeSet<>(awaited.holders());
      writers.retainAll(current.versions().keySet());
      holders.addAll(writers);
      contested = current;
    }
  }

  public Dependencies contested() {
    return contested;
  }

  /// Returns whether this node may be waiting for the state that a peer has after it has recovered from a fork.
  public boolean awaitsReissueBy(ActorId peer) {
    return !contested.isEmpty() && holders.contains(peer);
  }

  /// Returns whether any version from `first` to `last` is provisional. Holders do not affect local versions:
  /// those are provisional only if they are listed, as after a restore.
  public boolean intersects(ActorId actor, long first, long last) {
    return dependsOnAwaited(actor, first, last)
        || includes(stranded.versions(), actor, first, last);
  }

  private boolean dependsOnAwaited(ActorId actor, long first, long last) {
    return includes(awaited, actor, first, last) || includes(partial, actor, first, last);
  }

  private boolean includes(Dependencies set, ActorId actor, long first, long last) {
    return actor.equals(self)
        ? set.get(self).intersects(first, last)
        : set.intersects(actor, first, last);
  }

  /// Returns whether this node waits for versions that it can expect to receive.
  public boolean isWaiting() {
    return !awaited.isEmpty();
  }

  public ProvisionalState state() {
    return new ProvisionalState(awaited.limited(self), stranded.versions());
  }

  /// Returns the part of the [#state] that a peer adopts if it receives these versions from this node.
  public ProvisionalState stateOf(ActorId actor, long first, long last) {
    Dependencies lost = stranded.versions();
    // Without the holders, which nodes would otherwise keep passing to each other.
    return new ProvisionalState(
        dependsOnAwaited(actor, first, last) ? awaited.limited(self) : Dependencies.NONE,
        lost.get(actor).intersects(first, last)
            ? Dependencies.of(lost.versions())
            : Dependencies.NONE);
  }

  /// Records that a peer with this state has begun to send changesets.
  ///
  /// @param isWhole whether the state identifies everything that this node may be missing
  public void onSyncBegun(ActorId peer, SortedMap<ActorId, ActorVersions> state, boolean isWhole) {
    add(isWhole ? missingFrom(state) : Dependencies.onAllOf(peer), peer);
  }

  /// Records further dependencies of the changesets that a peer is about to send.
  public void onDependencies(ActorId peer, Dependencies announced) {
    add(contested.overlaps(announced) ? announced.unlisted(peer) : missing(announced), peer);
  }

  /// Records that a peer is about to send versions that are provisional there.
  public void adopt(ActorId peer, ProvisionalState onPeer) {
    stranded.add(missing(onPeer.stranded()));
    Dependencies needed = missing(onPeer.awaited());
    if (needed.overlaps(stranded.versions())) {
      stranded.add(needed); // Otherwise nodes would keep restarting each other's wait.
    } else {
      add(needed, peer);
    }
  }

  /// Records a changeset from sync, before it is queued.
  public void onSynced(ActorId peer, Changeset changeset) {
    if (isWaiting()) {
      holders.onChangeset(peer);
      add(changeset, peer);
    }
  }

  /// Records a changeset from a broadcast, before it is queued.
  public void onPushed(Changeset.Full chunk) {
    Dependencies needed = chunk.dependencies();
    if (needed.isEmpty()
        || chunk.actor().equals(self)
        || stored.get(chunk.actor()).contains(chunk)) {
      return;
    }
    if (needed.overlaps(stranded.versions())) {
      stranded.add(Dependencies.of(Collections.singletonMap(chunk.actor(), versionsOf(chunk))));
    }
    if (!missing(needed).isEmpty() || needed.overlaps(awaited) || contested.overlaps(needed)) {
      onDependencies(chunk.actor(), needed);
      add(chunk, chunk.actor());
    }
  }

  private static RangeSet versionsOf(Changeset changeset) {
    return switch (changeset) {
      case Changeset.Full full -> RangeSet.of(full.version().value(), full.version().value());
      case Changeset.Cleared cleared -> RangeSet.of(cleared.versions());
    };
  }

  private void add(Changeset changeset, ActorId holder) {
    RangeSet versions = versionsOf(changeset);
    if (!awaited.holders().isEmpty() || awaited.get(changeset.actor()).containsAll(versions)) {
      return;
    }
    Dependencies added =
        missing(Dependencies.of(Collections.singletonMap(changeset.actor(), versions)));
    boolean isChunk = changeset instanceof Changeset.Full full && !full.coversWholeTransaction();
    if (isChunk && !partial.isTooLarge()) {
      partial = partial.plus(added);
    } else {
      add(added, holder);
    }
  }

  private void add(Dependencies more, ActorId holder) {
    Dependencies fitting = awaited.plus(more).isTooLarge() ? more.unlisted(holder) : more;
    awaited = awaited.plus(fitting);
    holders.addAll(fitting.holders());
  }

  /// Records a peer's state, which shows what can still be obtained.
  ///
  /// @param state may omit the actors of which the peer has nothing that this node is missing
  public void onWholePeerState(ActorId peer, SortedMap<ActorId, ActorVersions> state, Moment now) {
    if (holders.onWholeState(peer, now)) {
      // This frees space. While there are holders, the versions of others need not be listed.
      Dependencies own = Dependencies.of(Collections.singletonMap(self, awaited.get(self)));
      awaited = missing(awaited).plus(own);
      add(missingFrom(state), peer);
    }
    if (holders.isAnySilentFor(unavailableAfter, now)) {
      strandAwaited();
    } else if (isWaiting()) {
      unoffered.onPeerState(awaited, state, now);
      if (unoffered.haveLasted(unavailableAfter)) {
        strandAwaited();
      }
    }
    onVersionsChanged();
  }

  /// Records the state of a peer from which this node is still fetching. Call it before [#onWholePeerState].
  public void onStillOffered(SortedMap<ActorId, ActorVersions> state) {
    unoffered.onStillOffered(state);
  }

  /// Records that a client or a peer waits for a position. A repair is then better than a long wait for
  /// a lost version. That does not hold for a set with holders, whose repair guarantees less.
  public void onPositionAwaited() {
    if (awaited.holders().isEmpty() && unoffered.haveLasted(UNAVAILABLE_WHILE_WAITING)) {
      strandAwaited();
    }
  }

  /// Stops waiting for the states of holders if none of them can send one any more.
  public void checkHolders(Predicate<ActorId> hasDeparted, Moment now) {
    if (holders.haveAllDeparted(hasDeparted, DEPARTED_HOLDER_WAIT, now)) {
      strandAwaited();
    }
  }

  private void strandAwaited() {
    stranded.add(awaited.plus(partial));
    clearAwaited();
  }

  private void clearAwaited() {
    ProvisionalInvariants.checkRelease(missing(awaited), !holders.isEmpty(), stranded.versions());
    hasUnsavedRelease |= saved == null || !missing(saved.awaited()).isEmpty();
    awaited = Dependencies.NONE;
    partial = Dependencies.NONE;
    unoffered.clear();
    holders.clear();
  }

  /// Returns whether the caller must repair the local rows from this peer, and then call [#onRepairEnded].
  ///
  /// @param offered returns the versions of an actor that the peer has stored
  public boolean beginRepair(
      ActorId peer, Function<ActorId, RangeSet> offered, ProvisionalState onPeer) {
    return stranded.beginRepair(peer, offered, onPeer);
  }

  /// The versions that were synced during a repair share its result, because the stranded ones may have
  /// overwritten them, or the reverse.
  public void onRepairEnded(boolean succeeded) {
    awaited = awaited.plus(stranded.endRepair(succeeded));
    if (!succeeded) {
      strandAwaited();
    }
    onVersionsChanged();
  }

  /// Releases the versions whose dependencies are stored. Call it after updating the version vector.
  public void onVersionsChanged() {
    if (!partial.isEmpty()) {
      Dependencies incomplete = missing(partial);
      awaited = awaited.plus(partial.minus(incomplete));
      partial = incomplete;
    }
    if (holders.isEmpty() && !stranded.isRepairing() && stored.containsAll(awaited)) {
      if (isWaiting()) {
        clearAwaited();
      }
      stranded.releaseIfStored();
    }
  }

  private Dependencies missingFrom(SortedMap<ActorId, ActorVersions> peerState) {
    var versions = new TreeMap<ActorId, RangeSet>();
    peerState.forEach(
        (actor, offered) -> versions.put(actor, missing(actor, offered.completeVersions())));
    return Dependencies.of(versions);
  }

  private Dependencies missing(Dependencies versions) {
    return stored.missing(versions);
  }

  private RangeSet missing(ActorId actor, RangeSet versions) {
    return versions.minus(stored.get(actor).completeVersions());
  }

  /// Returns whether a change must be stored even on an idle node: one of the stranded versions, or the end of a
  /// wait that the stored versions do not show. Split tables wait for that.
  public boolean needsBatch() {
    return hasUnsavedRelease || !strandedAfterRestart().equals(strandedAtBatch);
  }

  /// Includes the partial versions, which a batch may complete, and which a restart must not await.
  private Dependencies strandedAfterRestart() {
    return stranded.versions().plus(partial);
  }

  /// Returns what a batch must store in its transaction, or null if that has not changed.
  public @Nullable ProvisionalState takeUnsaved(List<Changeset> batch) {
    strandedAtBatch = strandedAfterRestart();
    hasUnsavedRelease = false;
    // A restart makes a running repair fail, which strands the awaited versions.
    var current =
        new ProvisionalState(
            awaited, stranded.isRepairing() ? strandedAtBatch.plus(awaited) : strandedAtBatch);
    checkInvariants(batch, current);
    if (current.equals(saved)) {
      return null;
    }
    saved = current;
    return current;
  }

  private void checkInvariants(List<Changeset> batch, ProvisionalState current) {
    ProvisionalInvariants.checkPartial(partial, awaited);
    for (Changeset changeset : batch) {
      if (changeset instanceof Changeset.Full full
          && intersects(full.actor(), full.version().value(), full.version().value())) {
        ProvisionalInvariants.checkCommit(full.actor(), versionsOf(full), current);
      }
    }
  }

  /// Records that the last batch has stored nothing.
  public void onBatchFailed() {
    saved = null;
  }
}
