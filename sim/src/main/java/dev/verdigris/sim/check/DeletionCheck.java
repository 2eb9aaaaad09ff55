package dev.verdigris.sim.check;

import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import java.util.Map;
import java.util.TreeMap;

/// Checks that one host keeps its GC horizon, and that sync hides no collected deletion.
final class DeletionCheck {
  private final String node;

  /// The horizon that each open incoming session has sent.
  private final Map<SyncId, GcHorizon> sent = new TreeMap<>();

  private GcHorizon horizon = GcHorizon.EMPTY;
  private boolean isComparing;

  DeletionCheck(String node) {
    this.node = node;
  }

  void restarted(GcHorizon stored) {
    GcHorizon before = horizon;
    LazyAssert.check(
        before.entries().allMatch(entry -> entry.version() <= stored.versionOf(entry.actor())),
        () -> node + ": its GC horizon fell from " + before + " to " + stored);
    horizon = stored;
    sent.clear();
    isComparing = false;
  }

  void onDataLoss() {
    horizon = GcHorizon.EMPTY;
  }

  void input(Input input) {
    if (input instanceof Input.HorizonRaised(var added)) {
      horizon = horizon.withAll(added.entries());
    } else if (input instanceof Input.KeysCompared) {
      isComparing = false;
    }
  }

  void effect(Effect effect) {
    if (effect instanceof Effect.CompareKeys) {
      isComparing = true;
    } else if (effect instanceof Effect.OpenSync
        || effect instanceof Effect.SendSync(_, SyncMessage.Request _)) {
      LazyAssert.check(!isComparing, () -> node + ": syncs while it compares keys");
    } else if (effect instanceof Effect.SendSync(var id, SyncMessage.Horizon(var part))) {
      sent.put(id, part);
    } else if (effect instanceof Effect.EmitEvent(Event.SyncEnded ended)) {
      sent.remove(ended.session());
    } else if (effect instanceof Effect.ServeChanges(var id, var needs, _)) {
      needs.forEach(need -> checkServed(need, sent.getOrDefault(id, GcHorizon.EMPTY)));
    }
  }

  private void checkServed(Need need, GcHorizon known) {
    RangeSet versions =
        switch (need) {
          case Need.Whole(_, var range) -> RangeSet.of(range);
          case Need.Part(_, var version, _) -> RangeSet.of(version.value(), version.value());
        };
    long first = known.versionOf(need.actor()) + 1;
    long last = horizon.versionOf(need.actor());
    LazyAssert.check(
        first > last || !versions.intersects(first, last),
        () -> node + ": serves " + need + " without the horizon that covers it");
  }
}
