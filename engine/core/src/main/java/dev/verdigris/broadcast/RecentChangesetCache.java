package dev.verdigris.broadcast;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Caches the changesets of the last few seconds for peers that request them.
final class RecentChangesetCache {
  /// How many times one peer may request one changeset. It is more than once because a response can
  /// be lost.
  static final int RESPONSES_PER_PEER_MAX = 2;

  /// The base capacity in a small single-zone cluster, where every member gets its copy from the
  /// writer and requests are rare. It is low because cached changesets are most of what the garbage
  /// collector copies, which makes the heap grow.
  static final int SMALL_CLUSTER_CAPACITY = 256;

  /// In a small cluster, each request raises the capacity by this amount and each insertion lowers
  /// it by one. The capacity thus grows for a peer that the writer cannot reach, but not for one
  /// that is briefly late.
  static final int CAPACITY_PER_REQUEST = 4;

  /// The bytes allowed per entry of capacity.
  private static final long BYTES_PER_ENTRY = 2 << 10;

  private static final class Item {
    final Changeset.Full changeset;
    final Moment cachedAt;

    /// One element per response sent. Most items are never requested and share the empty list.
    List<ActorId> servedTo = List.of();

    boolean hasCoveredSlice;
    boolean hasCoveredShare;

    Item(Changeset.Full changeset, Moment cachedAt) {
      this.changeset = changeset;
      this.cachedAt = cachedAt;
    }
  }

  private final BroadcastLimits limits;

  /// In insertion order, oldest first.
  private final LinkedHashMap<RumorId, Item> items = new LinkedHashMap<>();

  private long bytes;
  private boolean isSmallCluster;
  private int capacity = SMALL_CLUSTER_CAPACITY;

  RecentChangesetCache(BroadcastLimits limits) {
    this.limits = limits;
  }

  void setSmallCluster(boolean small) {
    isSmallCluster = small;
  }

  void put(RumorId id, Changeset.Full changeset, Moment now) {
    if (items.putIfAbsent(id, new Item(changeset, now)) == null) {
      bytes += changeset.estimatedBytes();
      capacity = Math.max(capacity - 1, SMALL_CLUSTER_CAPACITY);
    }
    evict(now);
  }

  /// Evicts entries that have expired or exceed a size limit.
  void evict(Moment now) {
    while (!items.isEmpty() && isOverLimit(now.since(items.firstEntry().getValue().cachedAt))) {
      bytes -= items.pollFirstEntry().getValue().changeset.estimatedBytes();
    }
  }

  private boolean isOverLimit(Duration oldest) {
    return items.size() > limits.cacheEntriesMax()
        || bytes > limits.cacheBytesMax()
        || oldest.compareTo(limits.cacheTtl()) > 0
        || isSmallCluster && (items.size() > capacity || bytes > capacity * BYTES_PER_ENTRY);
  }

  /// Returns the changeset to send in response to a request.
  ///
  /// @return null if it is not cached or was requested too often
  Changeset.@Nullable Full serve(RumorId id, ActorId requester) {
    capacity =
        Math.min(
            capacity + CAPACITY_PER_REQUEST,
            Math.max(limits.cacheEntriesMax(), SMALL_CLUSTER_CAPACITY));
    Item item = items.get(id);
    if (item == null
        || item.servedTo.size() >= limits.responsesMax()
        || Collections.frequency(item.servedTo, requester) >= RESPONSES_PER_PEER_MAX) {
      return null;
    }
    if (item.servedTo.isEmpty()) {
      item.servedTo = new ArrayList<>();
    }
    item.servedTo.add(requester);
    return item.changeset;
  }

  /// Returns true for the first slice and for the first share of a cached changeset.
  boolean claimRelay(RumorId id, RelayInstruction instruction) {
    Item item = instruction instanceof RelayInstruction.Hops ? null : items.get(id);
    if (item == null) {
      return false;
    }
    boolean isShare = instruction instanceof RelayInstruction.Share;
    boolean isFirst = !(isShare ? item.hasCoveredShare : item.hasCoveredSlice);
    item.hasCoveredShare |= isShare;
    item.hasCoveredSlice |= !isShare;
    return isFirst;
  }

  int count() {
    return items.size();
  }

  long bytes() {
    return bytes;
  }
}
