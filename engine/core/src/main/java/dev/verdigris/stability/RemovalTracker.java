package dev.verdigris.stability;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Holds the [MemberRemovals] that this node knows, and decides when to send them to a peer.
final class RemovalTracker {
  /// How often unchanged removals are sent to the same peer, in case they were lost.
  static final Duration RESEND_INTERVAL = Duration.ofMinutes(5);

  /// The most peers whose last delivery is remembered. Others just receive the removals again.
  static final int PEERS_MAX = 1 << 14;

  private final ActorId self;
  private final LinkedHashMap<ActorId, Moment> sentAt = new LinkedHashMap<>();
  private MemberRemovals removals;
  private long digest;

  RemovalTracker(ActorId self, MemberRemovals stored) {
    this.self = self;
    this.removals = stored;
    this.digest = stored.digest();
  }

  long digest() {
    return digest;
  }

  MemberRemovals removals() {
    return removals;
  }

  /// Adds removals. If this node itself was removed, it revokes that, as it is evidently not gone.
  ///
  /// @param now seconds since 1970
  /// @return whether anything changed
  boolean merge(MemberRemovals other, long now, Consumer<? super Effect> out) {
    MemberRemovals merged = removals.merge(other);
    if (merged.equals(removals)) {
      return false;
    }
    for (ActorId actor : merged.entries().keySet()) {
      if (merged.isRemoved(actor) && !removals.isRemoved(actor)) {
        out.accept(new Effect.EmitEvent(new Event.MemberRemoved(actor, actor.equals(self))));
      }
    }
    removals = merged.isRemoved(self) ? merged.with(self, false, now) : merged;
    digest = removals.digest();
    sentAt.clear();
    return true;
  }

  /// Returns the removals to send to a sync client now, or null if it does not need them.
  @Nullable MemberRemovals takeFor(ActorId peer, Moment now) {
    Moment last = sentAt.get(peer);
    if (removals.entries().isEmpty()
        || last != null && now.since(last).compareTo(RESEND_INTERVAL) < 0) {
      return null;
    }
    sentAt.putLast(peer, now);
    if (sentAt.size() > PEERS_MAX) {
      sentAt.pollFirstEntry();
    }
    return removals;
  }
}
