package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.RangeSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Tracks which stored versions some peer is known to have, from syncs and acknowledgments since this
/// node started. Broadcasts are not acknowledged, so peers usually have more. Confined to the event loop.
public final class ConfirmedVersions {
  /// Beyond this many ranges of an actor, further gaps of peers are ignored.
  private static final int RANGES_MAX = 1_024;

  private final ActorId self;
  private final CachedSyncState localState;
  private RangeSet confirmedOwn = RangeSet.EMPTY;

  /// The unconfirmed versions of other actors that no peer has sent since the start. They include the
  /// writes of this node's earlier actors.
  private final SortedMap<ActorId, RangeSet> inherited = new TreeMap<>();

  /// The versions at the start, until the first peer's state has shown which of them are unconfirmed.
  private @Nullable ActorRecords initial;

  ConfirmedVersions(ActorId self, CachedSyncState localState) {
    this.self = self;
    this.localState = localState;
    initial = localState.records();
  }

  /// Records versions that this node has merged from a file, or has reissued. Call it before updating
  /// the version vector.
  public void onMergedLocally(ActorId actor, ActorVersions versions) {
    inherit(actor, versions.completeVersions().minus(localState.get(actor).completeVersions()));
  }

  private void inherit(ActorId actor, RangeSet versions) {
    if (!versions.isEmpty() && !actor.equals(self)) {
      inherited.merge(actor, versions, RangeSet::plus);
    }
  }

  /// @param stored returns the versions of an actor that the peer has
  void onPeerState(Function<ActorId, RangeSet> stored) {
    confirm(self, stored.apply(self));
    List.copyOf(inherited.keySet()).forEach(actor -> confirm(actor, stored.apply(actor)));
    if (initial != null) {
      for (ActorRecord each : initial) {
        inherit(each.actor(), each.versions().completeVersions().minus(stored.apply(each.actor())));
      }
      initial = null;
    }
  }

  /// Records that a peer has these versions.
  public void confirm(ActorId actor, RangeSet stored) {
    if (actor.equals(self)) {
      RangeSet all = confirmedOwn.plus(stored);
      confirmedOwn = all.rangeCount() > RANGES_MAX ? confirmedOwn : all;
      return;
    }
    RangeSet rest = inherited.getOrDefault(actor, RangeSet.EMPTY).minus(stored);
    if (rest.isEmpty()) {
      inherited.remove(actor);
    } else if (rest.rangeCount() <= RANGES_MAX) {
      inherited.put(actor, rest);
    }
  }

  /// Returns the versions that only this node may have.
  ///
  /// The arguments apply until a peer has sent its state.
  ///
  /// @param confirmedEarlier the own versions that peers had confirmed when this actor last stopped
  /// @param ofEarlierActors the result of this method for the previous actor of the same process
  public SortedMap<ActorId, RangeSet> unconfirmed(
      RangeSet confirmedEarlier, Map<ActorId, RangeSet> ofEarlierActors) {
    var unconfirmed = new TreeMap<>(inherited);
    RangeSet own = localState.get(self).completeVersions().minus(confirmedOwn);
    if (initial != null) {
      own = own.minus(confirmedEarlier);
      ofEarlierActors.forEach(
          (actor, versions) -> unconfirmed.merge(actor, versions, RangeSet::plus));
    }
    unconfirmed.merge(self, own, RangeSet::plus);
    unconfirmed.values().removeIf(RangeSet::isEmpty);
    return unconfirmed;
  }
}
