package dev.verdigris.discovery.loader;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Event;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Records why members are down. Written on the event loop, and read on the loader's thread.
///
/// When a partition heals, the nodes that were cut off spread their verdict that everyone else is
/// down, until each of those members has rejoined. A real failure is preceded by a suspicion, so a
/// peer's report without one is *doubted* for a short time. Otherwise every healing would take
/// healthy instances out of service for a moment.
final class DownReports {
  /// Long enough for a member to learn of the report and rejoin.
  static final Duration DOUBT_PERIOD = Duration.ofSeconds(2);

  /// Longer than the longest suspicion timeout.
  static final Duration SUSPICION_AGE_MAX = Duration.ofSeconds(15);

  private final Set<ActorId> departed = ConcurrentHashMap.newKeySet();
  private final Map<ActorId, Long> suspectedAtNanos = new ConcurrentHashMap<>();
  private final Map<ActorId, Long> doubtedAtNanos = new ConcurrentHashMap<>();

  void record(Event event, long nowNanos) {
    if (event instanceof Event.MemberSuspected suspicion) {
      suspectedAtNanos.put(suspicion.member().actor(), nowNanos);
    } else if (event instanceof Event.MemberUp(var member)) {
      departed.remove(member.actor());
      doubtedAtNanos.remove(member.actor());
    } else if (event instanceof Event.MemberDown(var member, var reason)) {
      ActorId actor = member.actor();
      if (reason == Event.DownReason.LEFT) {
        departed.add(actor);
      } else if (reason == Event.DownReason.REPORTED
          && !isRecent(suspectedAtNanos.get(actor), SUSPICION_AGE_MAX, nowNanos)) {
        doubtedAtNanos.put(actor, nowNanos);
      }
    }
  }

  /// Returns whether a member that is down has told this node that it leaves.
  boolean hasLeft(ActorId actor) {
    return departed.contains(actor);
  }

  /// Returns whether a member that is down should still count as active.
  boolean isDoubted(ActorId actor, long nowNanos) {
    return isRecent(doubtedAtNanos.get(actor), DOUBT_PERIOD, nowNanos);
  }

  /// Forgets the actors that are no longer members.
  void retain(Set<ActorId> members) {
    departed.retainAll(members);
    suspectedAtNanos.keySet().retainAll(members);
    doubtedAtNanos.keySet().retainAll(members);
  }

  private static boolean isRecent(@Nullable Long atNanos, Duration age, long nowNanos) {
    return atNanos != null && nowNanos - atNanos < age.toNanos();
  }
}
