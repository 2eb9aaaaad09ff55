package dev.verdigris.intake;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.batching.TrafficMeter;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The single entry point for remote changesets on their way to the database. It performs no I/O
/// and is not thread-safe.
///
/// Two decisions are made separately. [SeenSet], which never forgets a changeset, decides whether
/// to *relay* it. The version vector and the queue decide whether to *apply* it. A changeset that
/// was dropped, or whose batch failed, is applied if it arrives again but is not relayed again. A
/// failing database therefore cannot cause a relay storm.
///
/// An idle writer gets a changeset immediately, unless the [BatchPolicy] lets it wait for others.
/// Everything that arrives while the writer is busy forms the next batch.
public final class Intake {
  /// The most actors tracked in the seen set. They use a few MB in practice, and about 160 MB if
  /// every actor is at its limit.
  static final int ACTORS_SEEN_MAX = 8_192;

  /// The limit of `syncedFirst`. Beyond it, the branch gets the older changesets by sync too.
  private static final int SYNCED_FIRST_MAX = 512;

  private final IntakeConfig config;
  private final ActorId self;
  private final VersionVectorView versions;

  private final SeenSet seenSet;

  /// The latest changesets that sync has delivered before any push. This node's branch of the
  /// broadcast tree still needs them.
  private final LinkedHashSet<RumorId> syncedFirst = new LinkedHashSet<>();

  private final ApplyQueue queue = new ApplyQueue();

  /// The items of the [Effect.Apply] in progress.
  private List<ApplyQueue.Item> applying = List.of();

  private boolean isApplying;

  private final TrafficMeter traffic = new TrafficMeter();

  /// How long the queued changesets wait for others; null if they are due, or there are none.
  private @Nullable Duration delay;

  private boolean isTimerRunning;

  /// The number of changesets queued or being applied per sync session. Zero counts are removed.
  private final TreeMap<SyncId, Integer> unapplied = new TreeMap<>();

  private boolean hasLeftToSync;
  private int unreportedDrops;
  private long queued;
  private long duplicates;
  private long dropped;
  private long batchesFailed;

  /// The outcome of offering a pushed changeset.
  public enum PushResult {
    /// At least part of the changeset was never pushed before, so it should be relayed.
    FIRST_SEEN,
    /// The changeset was seen before but still has to be applied. It must not be relayed.
    REQUEUED,
    /// The changeset is already stored or queued, or is local.
    DUPLICATE
  }

  public Intake(IntakeConfig config, ActorId self, VersionVectorView versions) {
    this(config, self, versions, ACTORS_SEEN_MAX);
  }

  Intake(IntakeConfig config, ActorId self, VersionVectorView versions, int actorsSeenMax) {
    this.config = config;
    this.self = self;
    this.versions = versions;
    seenSet = new SeenSet(actorsSeenMax);
  }

  /// Offers a changeset that a peer pushed. A new changeset is queued until [#flush].
  ///
  /// @param batching [BatchPolicy#OFF] if the changeset must not wait for others
  /// @param isBulk whether other pushed changesets may overtake it
  public PushResult offerPushed(
      Changeset.Full changeset, BatchPolicy batching, boolean isBulk, Moment now) {
    if (changeset.actor().equals(self)) {
      // After a restore from backup, peers may have local versions that this node has lost.
      // Accepting them while this node reuses the same numbers would mix two histories.
      duplicates++;
      return PushResult.DUPLICATE;
    }

    boolean first = seenSet.add(changeset);
    if (!isNew(changeset)) {
      duplicates++;
      return syncedFirst.remove(RumorId.of(changeset))
          ? PushResult.FIRST_SEEN
          : PushResult.DUPLICATE;
    }
    boolean changesSchema = changeset.changesSchema();
    if (changesSchema && !hasAllBefore(changeset, queue.itemsAnd(applying))) {
      hasLeftToSync = true;
      return first ? PushResult.FIRST_SEEN : PushResult.DUPLICATE;
    }
    if (!traffic.count(batching, now)) {
      endBatch();
    } else if (queue.isEmpty()) {
      delay = batching.delay();
    }
    queue.add(changeset, null, isBulk || changesSchema);
    if (2 * queue.count() >= Math.min(config.batchChangesMax(), config.waitingChangesetsMax())
        || 2 * queue.bytes() >= Math.min(config.batchBytesMax(), config.waitingBytesMax())) {
      endBatch(); // waiting longer would gain nothing, and could overflow the queue
    }
    queued++;
    enforceLimits();
    return first ? PushResult.FIRST_SEEN : PushResult.REQUEUED;
  }

  /// DDL must not overtake its writer's earlier versions. A migration's `DROP TABLE` would otherwise arrive before
  /// the copy of that table, which may be lost with the writer.
  ///
  /// @param pending the items that count as stored
  private boolean hasAllBefore(Changeset.Full changeset, List<ApplyQueue.Item> pending) {
    long previous = changeset.version().value() - 1;
    if (previous == 0) {
      return true;
    }
    RangeSet missing =
        RangeSet.of(1, previous).minus(versions.get(changeset.actor()).completeVersions());
    return missing.isEmpty() || wholeVersionsOf(changeset.actor(), pending).containsAll(missing);
  }

  /// Returns the versions of an actor that a single item has whole.
  private static RangeSet wholeVersionsOf(ActorId actor, List<ApplyQueue.Item> items) {
    RangeSet whole = RangeSet.EMPTY;
    for (ApplyQueue.Item item : items) {
      if (item.changeset() instanceof Changeset.Full full
          && full.actor().equals(actor)
          && full.coversWholeTransaction()) {
        whole = whole.plus(full.version().value(), full.version().value());
      }
    }
    return whole;
  }

  /// Checks the order of pushed DDL again. Since it was queued, an earlier version may have been dropped or passed
  /// over, or its batch may have failed.
  private List<ApplyQueue.Item> takeBatch() {
    List<ApplyQueue.Item> taken = queue.takeBatch(config);
    var batch = new ArrayList<ApplyQueue.Item>(taken.size());
    for (ApplyQueue.Item item : taken) {
      if (item.session() == null
          && item.changeset() instanceof Changeset.Full full
          && full.changesSchema()
          && !hasAllBefore(full, taken)) {
        queue.untrack(item);
        hasLeftToSync = true;
      } else {
        batch.add(item);
      }
    }
    return batch;
  }

  /// Returns whether a pushed changeset has been left to sync since the last call.
  public boolean takeLeftToSync() {
    boolean result = hasLeftToSync;
    hasLeftToSync = false;
    return result;
  }

  /// Returns whether a rumor was never seen and is therefore worth requesting.
  public boolean isUnseen(RumorId id) {
    return !id.actor().equals(self)
        && !seenSet.contains(id)
        && !versions.get(id.actor()).contains(id.version(), id.seqs());
  }

  /// Offers a changeset received through sync. It is never dropped, because flow control limits
  /// what the session can send.
  ///
  /// @return false if the changeset was not queued, so its credit can be returned immediately
  public boolean offerSynced(SyncId session, Changeset changeset) {
    if (changeset.actor().equals(self)) {
      duplicates++;
      return false;
    }

    if (changeset instanceof Changeset.Full full && seenSet.add(full)) {
      syncedFirst.add(RumorId.of(full));
      if (syncedFirst.size() > SYNCED_FIRST_MAX) {
        syncedFirst.removeFirst();
      }
    }
    // A pushed copy in the queue does not suffice. The session must not end before this is applied.
    if (versions.get(changeset.actor()).contains(changeset)) {
      duplicates++;
      return false;
    }
    queue.add(changeset, session, true);
    endBatch();
    unapplied.merge(session, 1, Integer::sum);
    queued++;
    enforceLimits();
    return true;
  }

  private boolean isNew(Changeset changeset) {
    return !versions.get(changeset.actor()).contains(changeset) && !queue.covers(changeset);
  }

  private void enforceLimits() {
    while (queue.count() > config.waitingChangesetsMax()
        || queue.bytes() > config.waitingBytesMax()) {
      if (!queue.dropOldestBroadcast()) {
        return;
      }
      unreportedDrops++;
    }
  }

  /// Ends the batch in progress. Call this after updating the version vector view.
  ///
  /// @param failed whether the whole batch failed, in which case its changesets can be received
  ///     again
  /// @return the [credit][Effect.GrantSyncCredit#costOf] to return to each sync session. Credit is
  ///     returned even after a failure, so that no session is blocked forever
  public SortedMap<SyncId, Integer> onBatchFinished(boolean failed) {
    batchesFailed += failed ? 1 : 0;
    var credits = new TreeMap<SyncId, Integer>();
    for (ApplyQueue.Item item : applying) {
      queue.untrack(item);
      if (item.session() != null) {
        unapplied.computeIfPresent(item.session(), (_, count) -> count == 1 ? null : count - 1);
        credits.merge(
            item.session(), Effect.GrantSyncCredit.costOf(item.changeset()), Integer::sum);
      }
    }
    applying = List.of();
    isApplying = false;
    return credits;
  }

  /// Makes the queued changesets due, so that they no longer wait for others.
  public void endBatch() {
    delay = null;
  }

  /// Ends a step: reports dropped changesets, and starts the next batch unless one is in progress.
  public void flush(Consumer<? super Effect> out) {
    flush(false, out);
  }

  /// Like [#flush(Consumer)].
  ///
  /// @param needsBatch whether to start a batch even if it is empty
  public void flush(boolean needsBatch, Consumer<? super Effect> out) {
    if (unreportedDrops > 0) {
      dropped += unreportedDrops;
      out.accept(
          new Effect.EmitEvent(new Event.ChangesDropped(Event.Queue.INTAKE, unreportedDrops)));
      unreportedDrops = 0;
    }
    if (needsBatch) {
      endBatch();
    }
    if (isTimerRunning != (delay != null)) {
      isTimerRunning = delay != null;
      var key = new TimerKey.ApplyDue();
      out.accept(delay == null ? new Effect.StopTimer(key) : new Effect.StartTimer(key, delay));
    }
    if (!isApplying && (needsBatch || hasDueChangesets())) {
      isApplying = true;
      applying = queue.isEmpty() ? List.of() : takeBatch();
      var batch = new ArrayList<Changeset>(applying.size());
      for (ApplyQueue.Item item : applying) {
        batch.add(item.changeset());
      }
      out.accept(
          new Effect.Apply(
              batch,
              List.of(),
              positionsOf(item -> item.session() == null),
              positionsOf(ApplyQueue.Item::isRepeated),
              null));
    }
  }

  private boolean hasDueChangesets() {
    return delay == null && !queue.isEmpty();
  }

  private RangeSet positionsOf(Predicate<ApplyQueue.Item> selected) {
    var runs = new ArrayList<RangeSet.Range>();
    int first = 0;
    for (int i = 0; i <= applying.size(); i++) {
      if (i == applying.size() || !selected.test(applying.get(i))) {
        if (first < i) {
          runs.add(new RangeSet.Range(first, i - 1));
        }
        first = i + 1;
      }
    }
    return RangeSet.ofAll(runs);
  }

  /// Returns whether changesets from this session are queued or being applied, which may block the
  /// session.
  public boolean hasPendingFrom(SyncId session) {
    return unapplied.containsKey(session);
  }

  /// Returns whether any changesets are queued or being applied.
  public boolean hasPending() {
    return !applying.isEmpty() || queue.count() > 0;
  }

  /// Returns whether a changeset or a sync session is waiting for the current batch to finish.
  public boolean awaitsApplied() {
    return hasDueChangesets() || !unapplied.isEmpty();
  }

  /// Returns whether the writer is applying changesets.
  public boolean isWriterBusy() {
    return !applying.isEmpty();
  }

  public IntakeStats stats() {
    return new IntakeStats(
        queued,
        duplicates,
        dropped + unreportedDrops,
        batchesFailed,
        queue.count() + applying.size(),
        queue.bytes());
  }
}
