package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeMap;

/// The queue of membership updates to gossip, with at most one per member. The least-sent update
/// goes first, and the longest-waiting one breaks ties.
///
/// Urgent updates trigger gossip packets. Damped updates are only piggybacked on other packets, in the
/// space that urgent ones leave, and are sent fewer times.
final class Dissemination {
  private final int entriesMax;
  private final LinkedHashMap<ActorId, Entry> byActor = new LinkedHashMap<>();

  /// The updates by [Entry#rank], longest-waiting first. A rank without updates is removed.
  private final TreeMap<Integer, SequencedSet<Entry>> byRank = new TreeMap<>();

  private int urgent;
  private long dropped;

  Dissemination(int entriesMax) {
    this.entriesMax = entriesMax;
  }

  boolean isEmpty() {
    return byActor.isEmpty();
  }

  boolean hasUrgent() {
    return urgent > 0;
  }

  int urgentCount() {
    return urgent;
  }

  int size() {
    return byActor.size();
  }

  boolean has(ActorId actor) {
    return byActor.containsKey(actor);
  }

  /// Returns the number of updates evicted from the full queue.
  long dropped() {
    return dropped;
  }

  /// Adds an urgent update, replacing any queued update for the same member.
  void add(MemberUpdate update) {
    add(new Entry(update, false));
  }

  /// Like [#add], but adds a damped update.
  void addDamped(MemberUpdate update) {
    add(new Entry(update, true));
  }

  private void add(Entry entry) {
    remove(entry.actor());
    if (byActor.size() >= entriesMax) {
      remove(lastInOrder());
      dropped++;
    }
    byActor.put(entry.actor(), entry);
    urgent += entry.damped ? 0 : 1;
    enqueue(entry);
  }

  private ActorId lastInOrder() {
    return byRank.lastEntry().getValue().getLast().actor();
  }

  /// Removes the queued updates that declare a member down.
  void removeVerdicts() {
    byActor.values().stream()
        .filter(entry -> entry.update.liveness() == Liveness.DOWN)
        .toList()
        .forEach(entry -> remove(entry.actor()));
  }

  void clear() {
    byActor.clear();
    byRank.clear();
    urgent = 0;
  }

  /// Returns the updates that fit in `bytes` and counts them as sent. An update is removed once it
  /// has been sent `transmissions` times.
  List<MemberUpdate> take(int bytes, int transmissions) {
    List<Entry> taken = entriesThatFit(bytes);
    var updates = new ArrayList<MemberUpdate>(taken.size());
    for (Entry entry : taken) {
      updates.add(entry.update);
      int sendsMax =
          entry.damped
              ? Math.ceilDiv(transmissions, SwimConfig.Gossiping.DAMPED_DIVISOR)
              : transmissions;
      if (entry.sent + 1 < sendsMax) {
        dequeue(entry);
        entry.sent++;
        enqueue(entry);
      } else {
        remove(entry.actor());
      }
    }
    return updates;
  }

  private List<Entry> entriesThatFit(int bytes) {
    int remainingBytes = bytes;
    var fitting = new ArrayList<Entry>();
    for (SequencedSet<Entry> entries : byRank.values()) {
      for (Entry entry : entries) {
        remainingBytes -= entry.bytes;
        if (remainingBytes < 0) {
          // Updates have similar sizes, so searching for a smaller one is not worthwhile.
          return fitting;
        }
        fitting.add(entry);
      }
    }
    return fitting;
  }

  private void enqueue(Entry entry) {
    byRank.computeIfAbsent(entry.rank(), _ -> new LinkedHashSet<>()).add(entry);
  }

  private void dequeue(Entry entry) {
    SequencedSet<Entry> equals = Objects.requireNonNull(byRank.get(entry.rank()));
    equals.remove(entry);
    if (equals.isEmpty()) {
      byRank.remove(entry.rank());
    }
  }

  /// Removes the queued update for a member because it is obsolete.
  void remove(ActorId actor) {
    Entry entry = byActor.remove(actor);
    if (entry != null) {
      dequeue(entry);
      urgent -= entry.damped ? 0 : 1;
    }
  }

  private static final class Entry {
    private static final int FIRST_DAMPED_RANK = 1 << 16;

    final MemberUpdate update;
    final boolean damped;
    final int bytes;
    int sent;

    Entry(MemberUpdate update, boolean damped) {
      this.update = update;
      this.damped = damped;
      bytes = PacketSize.of(update);
    }

    /// Updates with a lower rank are sent earlier.
    int rank() {
      return damped ? FIRST_DAMPED_RANK + sent : sent;
    }

    ActorId actor() {
      return update.member().actor();
    }
  }
}
