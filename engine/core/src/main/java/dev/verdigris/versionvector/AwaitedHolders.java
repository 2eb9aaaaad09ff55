package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The [holders][dev.verdigris.model.Dependencies#holders] whose whole state this node has yet to receive.
/// Confined to the event loop.
final class AwaitedHolders {
  private final ActorId self;

  /// For each holder, the time since which only other peers have been heard; null if none has been.
  private final SortedMap<ActorId, @Nullable Moment> silentSince = new TreeMap<>();

  AwaitedHolders(ActorId self) {
    this.self = self;
  }

  /// A wait that has begun continues, or peers could prolong it for ever by naming the holder.
  void addAll(Set<ActorId> holders) {
    holders.forEach(holder -> silentSince.putIfAbsent(holder, null));
    silentSince.remove(self);
  }

  /// Restarts the wait for a holder, because it is still sending changesets.
  void onChangeset(ActorId peer) {
    silentSince.replace(peer, null);
  }

  /// Records a peer's whole state, and returns whether it was awaited.
  boolean onWholeState(ActorId peer, Moment now) {
    boolean wasAwaited = silentSince.keySet().remove(peer);
    silentSince.replaceAll((_, since) -> since == null ? now : since);
    return wasAwaited;
  }

  boolean isAnySilentFor(Duration duration, Moment now) {
    return silentSince.keySet().stream().anyMatch(holder -> isSilentFor(holder, duration, now));
  }

  /// Returns whether there are holders, and all have departed and been silent for this long.
  boolean haveAllDeparted(Predicate<ActorId> hasDeparted, Duration duration, Moment now) {
    return !isEmpty()
        && silentSince.keySet().stream()
            .allMatch(holder -> isSilentFor(holder, duration, now) && hasDeparted.test(holder));
  }

  private boolean isSilentFor(ActorId holder, Duration duration, Moment now) {
    Moment since = silentSince.get(holder);
    return since != null && now.since(since).compareTo(duration) >= 0;
  }

  boolean contains(ActorId peer) {
    return silentSince.containsKey(peer);
  }

  boolean isEmpty() {
    return silentSince.isEmpty();
  }

  void clear() {
    silentSince.clear();
  }
}
