package dev.verdigris.intake;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Advances the hybrid clock from incoming timestamps and detects clock skew, both on peers and on
/// this node.
public final class PeerClocks {
  /// The most skewed actors tracked. Further ones still do not advance the clock, but are not
  /// reported.
  static final int DRIFTING_MAX = 1_024;

  /// A peer's clock counts as behind only beyond this offset, because its timestamp may have been
  /// delayed in transit or in a local queue.
  static final Duration BEHIND_MIN = Duration.ofSeconds(10);

  /// The number of most recently heard peers with which the local clock is compared.
  static final int COMPARED_MAX = 9;

  /// After a pause, timestamps that seem behind are ignored for this long, because the messages
  /// that waited for this node carry old ones.
  static final Duration BACKLOG_MAX = Duration.ofSeconds(5);

  private final HybridClock clock;
  private final TreeSet<ActorId> drifting = new TreeSet<>();
  private final TreeSet<ActorId> behind = new TreeSet<>();

  /// How far each peer's clock was behind the local clock; negative if it was ahead.
  private final LinkedHashMap<ActorId, Duration> offsets = new LinkedHashMap<>();

  private boolean localIsSkewed;
  private boolean localIsUnset;
  private @Nullable Timestamp observedAt;
  private @Nullable Timestamp resumedAt;

  public PeerClocks(HybridClock clock) {
    this.clock = clock;
  }

  /// Advances the clock past the commit time of a change. A time far in the future is not reported
  /// as skew, because the writer's clock may have been corrected since.
  public void observeChange(Timestamp commitTime) {
    clock.observe(commitTime);
  }

  /// Checks the local clock. Call this periodically.
  public void checkLocalClock(Consumer<? super Effect> out) {
    boolean unset = clock.isUnset();
    if (unset && !localIsUnset) {
      out.accept(new Effect.EmitEvent(new Event.ClockUnset(clock.wallTime())));
    }
    localIsUnset = unset;
    HybridClock.SetBack reset = clock.resetIfFarAhead();
    if (reset != null) {
      out.accept(new Effect.EmitEvent(new Event.ClockSetBack(reset.from(), reset.to())));
    }
  }

  /// Records a peer's current time. A clock that is ahead is reported once until it recovers. A
  /// clock that is behind is reported once, and again when it recovers.
  public void observePeer(ActorId actor, Timestamp peerTime, Consumer<? super Effect> out) {
    if (clock.observe(peerTime)) {
      drifting.remove(actor);
    } else if (drifting.size() < DRIFTING_MAX && drifting.add(actor)) {
      out.accept(new Effect.EmitEvent(new Event.ClockDrift(actor, peerTime)));
    }
    Duration offset = clock.wallTimeSince(peerTime);
    if (isReadingBacklog() && offset.compareTo(BACKLOG_MAX) > 0) {
      return;
    }
    if (offset.compareTo(BEHIND_MIN) <= 0) {
      if (behind.remove(actor)) {
        out.accept(new Effect.EmitEvent(new Event.ClockBehind(actor, Duration.ZERO)));
      }
    } else if (behind.size() < DRIFTING_MAX && behind.add(actor)) {
      out.accept(new Effect.EmitEvent(new Event.ClockBehind(actor, offset)));
    }
    offsets.remove(actor);
    offsets.put(actor, offset);
    if (offsets.size() > COMPARED_MAX) {
      offsets.remove(offsets.firstEntry().getKey());
    }
    checkLocalSkew(out);
  }

  /// Returns whether timestamps have only just resumed after a long interval. The timestamp that
  /// follows such a period always counts, so that rare ones are not all ignored.
  private boolean isReadingBacklog() {
    if (resumedAt != null) {
      if (clock.wallTimeSince(resumedAt).abs().compareTo(BACKLOG_MAX) > 0) {
        resumedAt = null;
      }
    } else if (observedAt != null && clock.wallTimeSince(observedAt).compareTo(BACKLOG_MAX) > 0) {
      resumedAt = clock.wallTime();
    }
    observedAt = clock.wallTime();
    return resumedAt != null;
  }

  /// Blames the local clock if most peers agree with each other. With only two nodes it is
  /// impossible to tell which clock is wrong.
  private void checkLocalSkew(Consumer<? super Effect> out) {
    var sorted = offsets.values().stream().sorted().toList();
    Duration median = sorted.get(sorted.size() / 2);
    boolean skewed =
        sorted.size() > 1
            && median.abs().compareTo(BEHIND_MIN) > 0
            && sorted.get((sorted.size() - 1) / 2).minus(median).abs().compareTo(BEHIND_MIN) <= 0;
    if (skewed && !localIsSkewed) {
      out.accept(new Effect.EmitEvent(new Event.LocalClockSkewed(median)));
    }
    localIsSkewed = skewed;
  }

  /// @param ahead the actors whose clocks were last ahead by more than the maximum drift
  /// @param behind the actors whose clocks were last behind
  /// @param localIsSkewed whether most peers agree on a time that differs from the local clock
  /// @param localIsUnset whether the local clock shows a time before this software existed
  public record View(
      List<ActorId> ahead, List<ActorId> behind, boolean localIsSkewed, boolean localIsUnset) {}

  public View view() {
    return new View(List.copyOf(drifting), List.copyOf(behind), localIsSkewed, localIsUnset);
  }
}
