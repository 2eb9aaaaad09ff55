package dev.verdigris.removal;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcDigest;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Holds the [MemberRemovals] that this node knows, and decides when to send them to a peer.
public final class RemovalTracker {
  /// How often unchanged removals are sent to the same peer, in case they were lost.
  static final Duration RESEND_INTERVAL = Duration.ofMinutes(5);

  /// The most peers whose last delivery is remembered. Others just receive the removals again.
  static final int PEERS_MAX = 1 << 14;

  private final ActorId self;
  private final LinkedHashMap<ActorId, Moment> sentAt = new LinkedHashMap<>();
  private MemberRemovals removals;
  private long digest;

  public RemovalTracker(ActorId self, MemberRemovals stored) {
    this.self = self;
    this.removals = stored;
    this.digest = stored.digest();
  }

  public long digest() {
    return digest;
  }

  public MemberRemovals removals() {
    return removals;
  }

  /// Returns whether an operator has removed the member and it has not returned since.
  public boolean isRemoved(ActorId member) {
    return removals.isRemoved(member);
  }

  public List<ActorId> removedMembers() {
    return removals.entries().keySet().stream().filter(this::isRemoved).toList();
  }

  /// Records an operator's removal of a member.
  ///
  /// @param now seconds since 1970
  public void remove(ActorId member, long now, Consumer<? super Effect> out) {
    merge(removals.with(member, true, now), now, out);
  }

  /// Adds removals. If this node itself was removed, it revokes that, as it is evidently not gone.
  ///
  /// @param now seconds since 1970
  /// @return whether anything changed
  public boolean merge(MemberRemovals other, long now, Consumer<? super Effect> out) {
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
  ///
  /// @param client null if the client has sent no digest
  public @Nullable MemberRemovals takeFor(ActorId peer, @Nullable GcDigest client, Moment now) {
    if (client != null && client.removals() == digest) {
      return null;
    }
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
