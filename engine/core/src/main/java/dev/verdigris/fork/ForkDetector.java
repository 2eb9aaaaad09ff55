package dev.verdigris.fork;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochDigest;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Exchanges [Epoch]s with peers and reacts to the forks that they reveal.
///
/// A node learns a version's epoch no later than the version itself, and stores both in one
/// transaction. If a version number is used twice, sync therefore brings both epochs to every node,
/// whether or not the writers still exist. A node then reissues the contested versions that it
/// has. A node that learns of versions of its own actor that it did not write ends that actor.
public final class ForkDetector {
  /// The most epochs in a push or a sync message. A push omits the others, which sync delivers.
  static final int EPOCHS_PER_MESSAGE_MAX = 4_096;

  static final Duration SAVE_RETRY_DELAY = Duration.ofSeconds(1);

  private final ActorId self;
  private EpochState.@Nullable Current current;

  /// The first version of this process.
  private final long firstVersion;

  /// The IDs of the newest epochs of this process, including the current one.
  private final TreeSet<Long> ownIds = new TreeSet<>();

  private final VersionVectorView versions;
  private final EpochHistory history;
  private final ReissueScheduler reissues;

  /// The epochs that changed since they were last stored. The next batch includes them.
  private final TreeSet<Epoch> unsaved =
      new TreeSet<>(Comparator.comparing(Epoch::actor).thenComparingLong(Epoch::id));

  /// The epochs in the batch that is being applied.
  private List<Epoch> saving = List.of();

  /// When to store the unsaved epochs even without changesets, because they reveal a fork.
  private @Nullable Moment saveAt;

  /// See [#ambiguousVersions].
  private Dependencies ambiguous;

  private boolean isSelfForked;
  private boolean isReportedAsRecovering;

  /// The event that ends this actor. It waits until the epochs are stored, so that the next actor
  /// knows the contested versions.
  private @Nullable Event pendingEnd;

  public ForkDetector(
      ActorId self,
      EpochState state,
      VersionVectorView versions,
      IntSupplier peerCount,
      HybridClock clock,
      RandomGenerator random) {
    this.self = self;
    this.current = state.current();
    firstVersion = current == null ? 0 : current.first();
    if (current != null) {
      ownIds.add(current.id());
    }
    this.versions = versions;
    history = new EpochHistory(versions);
    reissues = new ReissueScheduler(versions, peerCount, clock, random);
    extendCurrentEpoch();
    state.records().forEach(record -> record.epochs().forEach(history::add));
    ambiguous = Dependencies.of(ContestedVersions.of(versions.records()));
  }

  /// Resumes the recovery of stored forks.
  public void start(Moment now) {
    ambiguous.versions().forEach(reissues::contest);
    reissues.start(now);
    checkSelf(now);
  }

  /// Ends this actor if another copy of its database has written: either versions that this node
  /// has used too, or ones that it would use next.
  private void checkSelf(Moment now) {
    if (!history.contested(self).isEmpty()
        || history.of(self).stream().anyMatch(epoch -> epoch.last() > localHead())) {
      endActor(new Event.ActorForked(self, true), now);
    }
  }

  /// Must be called after the stored versions of an actor have changed.
  public void onVersionsChanged(ActorId actor, Moment now) {
    if (actor.equals(self)) {
      extendCurrentEpoch();
    } else {
      reissues.schedule(actor, now);
    }
  }

  /// Continues in another epoch. The previous one ends at the local head.
  public void onEpochRenewed(EpochState.Current epoch) {
    current = epoch;
    ownIds.add(epoch.id());
    if (ownIds.size() > Epoch.PER_ACTOR_MAX) {
      ownIds.pollFirst();
    }
  }

  private void extendCurrentEpoch() {
    if (current != null && localHead() >= current.first()) {
      history.add(new Epoch(self, current.id(), current.first(), localHead()));
    }
  }

  private long localHead() {
    return versions.get(self).head().value();
  }

  /// Merges the epochs that a peer sent. Call this before handling the changesets that follow them.
  public void onEpochs(List<Epoch> epochs, Moment now, Consumer<? super Effect> out) {
    for (Epoch epoch : epochs) {
      if (!record(epoch)) {
        continue;
      }
      ActorId actor = epoch.actor();
      if (actor.equals(self)) {
        if (ownIds.contains(epoch.id())) {
          contestOwnVersions();
        }
        checkSelf(now);
      } else {
        boolean wasContested = reissues.isContested(actor);
        RangeSet contested = history.contested(actor);
        setAmbiguous(actor, contested);
        if (reissues.contest(actor, contested)) {
          saveAt = now;
          reissues.schedule(actor, now);
          if (!wasContested) {
            out.accept(new Effect.EmitEvent(new Event.ActorForked(actor, false)));
          }
        }
      }
    }
  }

  private void setAmbiguous(ActorId actor, RangeSet numbers) {
    if (!ambiguous.get(actor).equals(numbers)) {
      var updated = new TreeMap<>(ambiguous.versions());
      updated.put(actor, numbers);
      ambiguous = Dependencies.of(updated);
    }
  }

  /// Returns the contested versions of all actors. They include every version of the local actor
  /// once that has forked, because each further commit may reuse a number.
  public Dependencies ambiguousVersions() {
    return ambiguous;
  }

  /// Returns the contested versions of which this node has no changes, or null if they are too many to list.
  private @Nullable Dependencies emptiedVersions() {
    Dependencies emptied =
        ambiguous.map((actor, numbers) ->
            actor.equals(self) ? RangeSet.EMPTY : numbers.minus(reissues.withChanges(actor)));
    return emptied.isTooLarge() ? null : emptied;
  }

  /// Records a changeset from sync, before it is queued.
  public void onSynced(Changeset changeset) {
    if (changeset instanceof Changeset.Cleared(var actor, var range)) {
      reissues.onEmptyVersions(actor, RangeSet.of(range));
    } else if (changeset instanceof Changeset.Full full
        && full.changes().isEmpty()
        && full.coversWholeTransaction()) {
      long version = full.version().value();
      reissues.onEmptyVersions(full.actor(), RangeSet.of(version, version));
    }
  }

  /// Records that a peer requests changes. They are provisional there until this node has reissued.
  public void onChangesRequested() {
    reissues.expedite();
  }

  /// Handles a local version that a peer has and this node is missing. If no epoch has revealed it
  /// already, it dates from release 0.1.0, which recorded no epochs.
  public void onHistoryLost(Event.HistoryLost event, Moment now) {
    if (!isSelfForked) {
      contestOwnVersions();
      endActor(event, now);
    }
  }

  /// Contests all versions of this process, by recording a second epoch that covers them. This
  /// is necessary if the other writer has no epoch of its own, as when it is a copy of this very
  /// process.
  private void contestOwnVersions() {
    if (current != null) {
      record(new Epoch(self, current.id() ^ 1, firstVersion, Epoch.VALUE_MAX));
    }
  }

  /// Returns whether the epoch adds information.
  private boolean record(Epoch epoch) {
    Epoch merged = history.add(epoch);
    if (merged != null) {
      unsaved.remove(merged);
      unsaved.add(merged);
      limitUnsaved(merged.actor());
    }
    return merged != null;
  }

  /// Keeps the unsaved epochs of an actor within the limit of the history, by dropping the oldest.
  private void limitUnsaved(ActorId actor) {
    if (unsaved.size() > Epoch.PER_ACTOR_MAX) {
      long oldestKept = history.of(actor).iterator().next().id();
      unsaved.subSet(new Epoch(actor, 0, 1, 1), new Epoch(actor, oldestKept, 1, 1)).clear();
    }
  }

  private void endActor(Event reason, Moment now) {
    saveAt = now;
    if (!isSelfForked) {
      isSelfForked = true;
      pendingEnd = reason;
      setAmbiguous(self, RangeSet.of(1, Epoch.VALUE_MAX));
    }
  }

  /// Sends the epochs that the client of a sync session may be missing. After a fork, it sends a
  /// message even without epochs, for the [emptied versions][SyncMessage.Epochs#emptied].
  ///
  /// @param peer null if the client has sent no digest, or receives the epochs by groups
  public void sendEpochs(SyncId session, @Nullable EpochDigest peer, Consumer<? super Effect> out) {
    List<Epoch> missing = peer == null ? List.of() : history.missingFrom(peer);
    if (missing.isEmpty() && !ambiguous.isEmpty()) {
      out.accept(new Effect.SendSync(session, new SyncMessage.Epochs(missing)));
    }
    for (int from = 0; from < missing.size(); from += EPOCHS_PER_MESSAGE_MAX) {
      int to = Math.min(missing.size(), from + EPOCHS_PER_MESSAGE_MAX);
      out.accept(new Effect.SendSync(session, new SyncMessage.Epochs(missing.subList(from, to))));
    }
  }

  /// Adds epochs to a push or a batch, their digest to the start of a sync session that has
  /// none, and the emptied versions to a sync server's epochs. Returns any other effect unchanged.
  public Effect withEpochs(Effect effect) {
    if (effect instanceof Effect.Send(var to, Message.Push push, var isBulk)) {
      List<Epoch> epochs = epochsOf(push.rumors());
      return epochs.isEmpty() ? effect : new Effect.Send(to, push.withEpochs(epochs), isBulk);
    }
    if (effect instanceof Effect.Apply(var batch, _, var pushed, var repeated, var provisional)
        && !unsaved.isEmpty()) {
      saving = List.copyOf(unsaved);
      unsaved.clear();
      return new Effect.Apply(batch, saving, pushed, repeated, provisional);
    }
    if (effect instanceof Effect.OpenSync(var session, var to, var start)
        && start.epochDigest() == null) {
      return new Effect.OpenSync(session, to, start.withEpochDigest(history.digest()));
    }
    if (effect instanceof Effect.SendSync(var session, SyncMessage.Epochs(var epochs, _))) {
      return new Effect.SendSync(session, new SyncMessage.Epochs(epochs, emptiedVersions()));
    }
    return effect;
  }

  private List<Epoch> epochsOf(List<Message.Rumor> rumors) {
    var epochs = new LinkedHashSet<Epoch>();
    Epoch previous = null;
    for (Message.Rumor rumor : rumors) {
      ActorId actor = rumor.changeset().actor();
      long version = rumor.changeset().version().value();
      if (previous != null && covers(previous, actor, version) && !reissues.isContested(actor)) {
        continue;
      }
      for (Epoch epoch : history.of(actor)) {
        if (covers(epoch, actor, version) && epochs.size() < EPOCHS_PER_MESSAGE_MAX) {
          epochs.add(epoch);
          previous = epoch;
        }
      }
    }
    return List.copyOf(epochs);
  }

  private static boolean covers(Epoch epoch, ActorId actor, long version) {
    return epoch.first() <= version && version <= epoch.last() && epoch.actor().equals(actor);
  }

  /// Returns whether the unsaved epochs need a batch even if no changeset is waiting.
  public boolean needsBatch(Moment now) {
    return saveAt != null && !unsaved.isEmpty() && !saveAt.isAfter(now);
  }

  /// Returns whether a fork is waiting for a batch to finish.
  public boolean awaitsApplied() {
    return saveAt != null;
  }

  /// Ends the batch in progress.
  public void onBatchFinished(boolean failed, Moment now) {
    if (failed) {
      unsaved.addAll(saving); // keeps any newer state of the same epochs
      saveAt = saveAt == null ? null : now.plus(SAVE_RETRY_DELAY);
    }
    saving = List.of();
  }

  /// Ends the [Effect.Reissue] in progress.
  public void onReissued(boolean succeeded, Moment now) {
    reissues.onFinished(succeeded, now);
  }

  /// Ends a step. It relies on the periodic inputs of the other protocols instead of a timer.
  public void flush(Moment now, Consumer<? super Effect> out) {
    if (saveAt != null && unsaved.isEmpty() && saving.isEmpty()) {
      saveAt = null;
      if (pendingEnd != null) {
        out.accept(new Effect.EmitEvent(pendingEnd));
        pendingEnd = null;
      }
    }
    if (!isSelfForked) {
      reissues.flush(now, out);
    }
    boolean isRecovering = isSelfForked || reissues.isRecovering();
    if (isRecovering != isReportedAsRecovering) {
      isReportedAsRecovering = isRecovering;
      List<ActorId> unresolved = isRecovering ? stats().unresolved() : List.of();
      out.accept(new Effect.EmitEvent(new Event.ForkRecovery(unresolved)));
    }
  }

  /// Returns the known epochs of an actor, in ID order. The caller must not modify them.
  public Collection<Epoch> epochs(ActorId actor) {
    return history.of(actor);
  }

  /// Returns the versions of an actor that may denote more than one transaction.
  public RangeSet contested(ActorId actor) {
    return history.contested(actor);
  }

  /// Returns whether this node has yet to reissue versions of an actor, or to end its own actor.
  public boolean isRecovering(ActorId actor) {
    return isSelfForked || reissues.unresolved().contains(actor);
  }

  /// Returns the hashes of the known epochs. Nodes that agree on them know the same forks.
  public EpochDigest digest() {
    return history.digest();
  }

  public ForkStats stats() {
    var unresolved = new ArrayList<>(reissues.unresolved());
    if (isSelfForked && !unresolved.contains(self)) {
      unresolved.add(self);
    }
    return new ForkStats(reissues.contestedActorCount(), unresolved);
  }
}
