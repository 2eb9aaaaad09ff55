package dev.verdigris.store.reader;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides which queued job runs next, so that no owner can keep the others from reading. Not
/// thread-safe.
///
/// Owners share a fixed number of slots, and a free slot goes to the owner with the fewest running
/// jobs. While all slots are taken, an owner without a running job gets a spare one.
final class FairQueue<J> {
  private static final class Share<J> {
    private final ArrayDeque<J> waiting = new ArrayDeque<>();
    private int running;
  }

  private final int slots;
  private final int spareSlots;

  /// The owner that was served longest ago comes first.
  private final LinkedHashMap<Object, Share<J>> shares = new LinkedHashMap<>();

  private int running;

  FairQueue(int slots, int spareSlots) {
    this.slots = slots;
    this.spareSlots = spareSlots;
  }

  void add(Object owner, J job) {
    shares.computeIfAbsent(owner, _ -> new Share<>()).waiting.add(job);
  }

  /// Returns the number of queued jobs of an owner.
  int waiting(Object owner) {
    Share<J> share = shares.get(owner);
    return share == null ? 0 : share.waiting.size();
  }

  /// Removes a job if it is still queued.
  void remove(Object owner, J job) {
    Share<J> share = shares.get(owner);
    if (share != null && share.waiting.remove(job)) {
      removeIfUnused(owner, share);
    }
  }

  boolean hasRunnable() {
    return next() != null;
  }

  /// Returns the next job, which holds a slot until [#finish], or null if none may run now.
  @Nullable J start() {
    Map.Entry<Object, Share<J>> next = next();
    if (next == null) {
      return null;
    }
    Share<J> share = next.getValue();
    shares.putLast(next.getKey(), share);
    share.running++;
    running++;
    return share.waiting.remove();
  }

  void finish(Object owner) {
    Share<J> share = shares.get(owner);
    if (share == null || share.running == 0) {
      throw new IllegalStateException("the owner has no running job: " + owner);
    }
    share.running--;
    running--;
    removeIfUnused(owner, share);
  }

  /// Removes and returns all queued jobs.
  List<J> drain() {
    var jobs = new ArrayList<J>();
    for (Share<J> share : shares.values()) {
      jobs.addAll(share.waiting);
      share.waiting.clear();
    }
    return jobs;
  }

  private Map.@Nullable Entry<Object, Share<J>> next() {
    if (running >= slots + spareSlots) {
      return null;
    }
    Map.Entry<Object, Share<J>> best = null;
    int fewest = running < slots ? Integer.MAX_VALUE : 1;
    for (Map.Entry<Object, Share<J>> entry : shares.entrySet()) {
      Share<J> share = entry.getValue();
      if (!share.waiting.isEmpty() && share.running < fewest) {
        best = entry;
        fewest = share.running;
      }
    }
    return best;
  }

  private void removeIfUnused(Object owner, Share<J> share) {
    if (share.running == 0 && share.waiting.isEmpty()) {
      shares.remove(owner);
    }
  }
}
