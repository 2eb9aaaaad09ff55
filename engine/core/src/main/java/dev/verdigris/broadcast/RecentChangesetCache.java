package dev.verdigris.broadcast;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changesets of the last seconds, for peers that ask for them.
final class RecentChangesetCache {
  /// How often one peer is sent one changeset because it asks: an answer may be lost.
  static final int ANSWERS_PER_PEER_MAX = 2;

  /// How many are kept at most in a cluster of a few neighbours, while hardly any is asked for.
  /// Each of them gets its copy from the writer. What is kept is most of what the collector has
  /// to copy, and the heap grows with that.
  static final int AMONG_FEW_MAX = 256;

  /// There, each question makes room for so many more, and each that is kept takes one back: room
  /// grows for a neighbour that the writer does not reach, and not for one that is a moment late.
  static final int ROOM_PER_QUESTION = 4;

  /// Bytes for each that there is room for.
  private static final long ROOM_BYTES = 2 << 10;

  private static final class Item {
    final Changeset.Full changeset;
    final Moment since;

    /// Who asked, as often as it was answered. Of most nobody asks, so they share one list.
    List<ActorId> answered = List.of();

    Item(Changeset.Full changeset, Moment since) {
      this.changeset = changeset;
      this.since = since;
    }
  }

  private final BroadcastLimits limits;

  /// The oldest first.
  private final LinkedHashMap<RumorId, Item> items = new LinkedHashMap<>();

  private long bytes;
  private boolean isAmongFew;
  private int room = AMONG_FEW_MAX;

  RecentChangesetCache(BroadcastLimits limits) {
    this.limits = limits;
  }

  void amongFew(boolean isSo) {
    isAmongFew = isSo;
  }

  void keep(RumorId id, Changeset.Full changeset, Moment now) {
    if (items.putIfAbsent(id, new Item(changeset, now)) == null) {
      bytes += changeset.estimatedBytes();
      room = Math.max(room - 1, AMONG_FEW_MAX);
    }
    forget(now);
  }

  /// Forgets what nobody asks for any more, and what is too much.
  void forget(Moment now) {
    while (!items.isEmpty() && isTooMuch(now.since(items.firstEntry().getValue().since))) {
      bytes -= items.pollFirstEntry().getValue().changeset.estimatedBytes();
    }
  }

  private boolean isTooMuch(Duration oldest) {
    return items.size() > limits.keptMax()
        || bytes > limits.keptBytesMax()
        || oldest.compareTo(limits.keptFor()) > 0
        || isAmongFew && (items.size() > room || bytes > room * ROOM_BYTES);
  }

  /// A copy to answer with.
  ///
  /// @return null if it is not kept, or was asked for too often
  Changeset.@Nullable Full answer(RumorId id, ActorId asker) {
    room = Math.min(room + ROOM_PER_QUESTION, Math.max(limits.keptMax(), AMONG_FEW_MAX));
    Item item = items.get(id);
    if (item == null
        || item.answered.size() >= limits.answersMax()
        || Collections.frequency(item.answered, asker) >= ANSWERS_PER_PEER_MAX) {
      return null;
    }
    if (item.answered.isEmpty()) {
      item.answered = new ArrayList<>();
    }
    item.answered.add(asker);
    return item.changeset;
  }

  int count() {
    return items.size();
  }

  long bytes() {
    return bytes;
  }
}
