package dev.verdigris.intake;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.SeqRange;
import dev.verdigris.protocol.SyncId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The queue of changesets to apply. Small pushed changes overtake a backlog of others. It also tracks which sequence numbers of which versions
/// are queued or being applied.
final class ApplyQueue {
  /// @param session the sync session that delivered the changeset; null if it was broadcast
  /// @param flow null unless it was pushed as a small change
  /// @param isRepeated whether another copy was queued or being applied when it arrived
  record Item(
      long number,
      Changeset changeset,
      long bytes,
      @Nullable SyncId session,
      @Nullable Flow flow,
      boolean isRepeated) {
    int changes() {
      return switch (changeset) {
        case Changeset.Full full -> Math.max(1, full.changes().size());
        case Changeset.Cleared _ -> 1;
      };
    }
  }

  record Flow(ActorId writer, String table) {}

  private record Key(ActorId actor, DbVersion version) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int byActor = actor.compareTo(other.actor);
      return byActor != 0 ? byActor : version.compareTo(other.version);
    }
  }

  /// A shorter queue is applied in one batch, which delays its small changes very little.
  private static final long BACKLOG_BYTES_MIN = 256L << 10;

  private final ArrayDeque<Item> small = new ArrayDeque<>();
  private final ArrayDeque<Item> bulk = new ArrayDeque<>();
  private final ArrayDeque<Item> synced = new ArrayDeque<>();
  private final TreeMap<Key, RangeSet> covered = new TreeMap<>();

  /// The queued bytes of small changes. A flow that has a backlog of its own counts as bulk data, because
  /// even its modest rate is more than this node can apply.
  private final HashMap<Flow, Long> flowBytes = new HashMap<>();

  /// Whether the last batch had only small changes although others were waiting. The next one takes those too.
  private boolean hasPassedOverBacklog;

  private long nextNumber;
  private long bytes;

  int count() {
    return small.size() + bulk.size() + synced.size();
  }

  long bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return count() == 0;
  }

  boolean covers(Changeset changeset) {
    return changeset instanceof Changeset.Full full
        && covered
            .getOrDefault(keyOf(full), RangeSet.EMPTY)
            .containsAll(full.seqs().first().value(), full.seqs().last().value());
  }

  /// Returns the queued items and the given ones.
  List<Item> itemsAnd(List<Item> others) {
    return Stream.of(others, small, bulk, synced).flatMap(Collection::stream).toList();
  }

  void add(Changeset changeset, @Nullable SyncId session, boolean isBulk) {
    Flow flow = session != null || isBulk ? null : flowOf(changeset);
    var item =
        new Item(
            nextNumber++, changeset, changeset.estimatedBytes(), session, flow, covers(changeset));
    boolean hasOwnBacklog = flow != null && flowBytes.getOrDefault(flow, 0L) >= BACKLOG_BYTES_MIN;
    (session != null ? synced : isBulk || hasOwnBacklog ? bulk : small).add(item);
    countBytes(item, item.bytes());
    if (changeset instanceof Changeset.Full full) {
      covered.merge(keyOf(full), RangeSet.of(full.seqs()), RangeSet::plus);
    }
  }

  private static @Nullable Flow flowOf(Changeset changeset) {
    return changeset instanceof Changeset.Full full && !full.changes().isEmpty() && !full.isUrgent()
        ? new Flow(full.actor(), full.changes().getFirst().table())
        : null;
  }

  private void countBytes(Item item, long added) {
    bytes += added;
    Flow flow = item.flow();
    if (flow != null && flowBytes.merge(flow, added, Long::sum) == 0) {
      flowBytes.remove(flow);
    }
  }

  /// Drops the oldest broadcast changeset, bulk data first, which is then no longer covered.
  ///
  /// @return false if there is none
  boolean dropOldestBroadcast() {
    Item oldest = bulk.isEmpty() ? small.poll() : bulk.poll();
    if (oldest == null) {
      return false;
    }
    countBytes(oldest, -oldest.bytes());
    untrack(oldest);
    return true;
  }

  /// Removes changesets up to the batch limits, but at least one. They remain covered until [#untrack]
  /// is called.
  List<Item> takeBatch(IntakeConfig limits) {
    boolean hasBacklog = bytes >= BACKLOG_BYTES_MIN;
    boolean takesOnlySmall = hasBacklog && !small.isEmpty() && !hasPassedOverBacklog;
    hasPassedOverBacklog = takesOnlySmall;
    var batch = new ArrayList<Item>();
    int changes = 0;
    long batchBytes = 0;
    while (takesOnlySmall ? !small.isEmpty() : !isEmpty()) {
      ArrayDeque<Item> queue =
          takesOnlySmall
              ? small
              : hasBacklog && !(bulk.isEmpty() && synced.isEmpty())
                  ? older(bulk, synced)
                  : older(small, older(bulk, synced));
      Item next = queue.element();
      changes += next.changes();
      batchBytes += next.bytes();
      boolean fits = changes <= limits.batchChangesMax() && batchBytes <= limits.batchBytesMax();
      if (!batch.isEmpty() && !fits) {
        break;
      }
      queue.remove();
      countBytes(next, -next.bytes());
      batch.add(next);
    }
    return batch;
  }

  /// Returns the queue with the older first item.
  private static ArrayDeque<Item> older(ArrayDeque<Item> one, ArrayDeque<Item> other) {
    if (one.isEmpty() || other.isEmpty()) {
      return one.isEmpty() ? other : one;
    }
    return one.element().number() < other.element().number() ? one : other;
  }

  /// Stops tracking an item. If it was applied, the version vector now covers it; otherwise it can
  /// be received again.
  void untrack(Item item) {
    if (item.changeset() instanceof Changeset.Full full) {
      SeqRange seqs = full.seqs();
      covered.computeIfPresent(
          keyOf(full),
          (_, range) -> {
            RangeSet remaining = range.minus(seqs.first().value(), seqs.last().value());
            return remaining.isEmpty() ? null : remaining;
          });
    }
  }

  private static Key keyOf(Changeset.Full full) {
    return new Key(full.actor(), full.version());
  }
}
