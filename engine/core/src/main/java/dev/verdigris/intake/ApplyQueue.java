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
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The queue of changesets to apply. Small pushed changes overtake a backlog of others. It also tracks which sequence numbers of which versions
/// are queued or being applied.
final class ApplyQueue {
  /// @param session the sync session that delivered the changeset; null if it was broadcast
  record Item(long number, Changeset changeset, long bytes, @Nullable SyncId session) {
    int changes() {
      return switch (changeset) {
        case Changeset.Full full -> Math.max(1, full.changes().size());
        case Changeset.Cleared _ -> 1;
      };
    }
  }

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

  /// Returns the versions of an actor that a single queued or applying changeset has whole.
  RangeSet wholeVersionsOf(ActorId actor, List<Item> applying) {
    RangeSet versions = RangeSet.EMPTY;
    for (Collection<Item> items : List.of(applying, small, bulk, synced)) {
      for (Item item : items) {
        if (item.changeset() instanceof Changeset.Full full
            && full.actor().equals(actor)
            && full.coversWholeTransaction()) {
          versions = versions.plus(full.version().value(), full.version().value());
        }
      }
    }
    return versions;
  }

  void add(Changeset changeset, @Nullable SyncId session, boolean isBulk) {
    var item = new Item(nextNumber++, changeset, changeset.estimatedBytes(), session);
    (session != null ? synced : isBulk ? bulk : small).add(item);
    bytes += item.bytes();
    if (changeset instanceof Changeset.Full full) {
      covered.merge(keyOf(full), RangeSet.of(full.seqs()), RangeSet::plus);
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
    bytes -= oldest.bytes();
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
      bytes -= next.bytes();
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
