package dev.verdigris.intake;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lets our clock follow the timestamps that arrive, and says whose clock it does not follow, and
/// whether it is rather ours that is wrong.
public final class PeerClocks {
  /// Actors known to drift; at the limit further ones are not followed either, only not
  /// announced.
  static final int DRIFTING_MAX = 1_024;

  /// What a peer says of its clock may have waited on the way and here, so less than this behind
  /// ours is nothing.
  static final Duration BEHIND_MIN = Duration.ofSeconds(10);

  /// Peers that we compare our clock with, those that spoke last.
  static final int COMPARED_MAX = 9;

  private final HybridClock clock;
  private final TreeSet<ActorId> drifting = new TreeSet<>();
  private final TreeSet<ActorId> behind = new TreeSet<>();

  /// How far each peer's clock was behind ours, negative if it was ahead.
  private final LinkedHashMap<ActorId, Duration> compared = new LinkedHashMap<>();

  private boolean oursIsWrong;
  private boolean oursIsUnset;

  public PeerClocks(HybridClock clock) {
    this.clock = clock;
  }

  /// Follows the time at which a change was made. If it is far ahead, that says nothing of the
  /// clock that gave it: it may have been set right since.
  public void follow(Timestamp ofChange) {
    clock.observe(ofChange);
  }

  /// Looks after our own clock; to be called now and then.
  ///
  /// @return from when on our time goes on, if it was set back; else null
  public @Nullable Timestamp check(Consumer<? super Effect> out) {
    boolean unset = clock.isUnset();
    if (unset && !oursIsUnset) {
      out.accept(new Effect.Announce(new Event.ClockUnset(clock.wallTime())));
    }
    oursIsUnset = unset;
    HybridClock.SetBack back = clock.followBack();
    if (back == null) {
      return null;
    }
    out.accept(new Effect.Announce(new Event.ClockSetBack(back.from(), back.to())));
    return back.to();
  }

  /// Notes what an actor's clock shows now. A drift is announced once, until the actor's clock is
  /// right again; that it is behind is announced once more when it is right again.
  public void told(ActorId actor, Timestamp theirs, Consumer<? super Effect> out) {
    if (clock.observe(theirs)) {
      drifting.remove(actor);
    } else if (drifting.size() < DRIFTING_MAX && drifting.add(actor)) {
      out.accept(new Effect.Announce(new Event.ClockDrift(actor, theirs)));
    }
    Duration late = clock.sinceByWall(theirs);
    if (late.compareTo(BEHIND_MIN) <= 0) {
      if (behind.remove(actor)) {
        out.accept(new Effect.Announce(new Event.ClockBehind(actor, Duration.ZERO)));
      }
    } else if (behind.size() < DRIFTING_MAX && behind.add(actor)) {
      out.accept(new Effect.Announce(new Event.ClockBehind(actor, late)));
    }
    compared.remove(actor);
    compared.put(actor, late);
    if (compared.size() > COMPARED_MAX) {
      compared.remove(compared.firstEntry().getKey());
    }
    judgeOurs(out);
  }

  /// Where most of the others agree, ours is the one that is wrong. Of two nodes nobody can say.
  private void judgeOurs(Consumer<? super Effect> out) {
    var sorted = compared.values().stream().sorted().toList();
    Duration median = sorted.get(sorted.size() / 2);
    boolean wrong =
        sorted.size() > 1
            && median.abs().compareTo(BEHIND_MIN) > 0
            && sorted.get((sorted.size() - 1) / 2).minus(median).abs().compareTo(BEHIND_MIN) <= 0;
    if (wrong && !oursIsWrong) {
      out.accept(new Effect.Announce(new Event.OwnClockWrong(median)));
    }
    oursIsWrong = wrong;
  }

  /// @param ahead how many actors' clocks are so far ahead that ours does not follow them
  /// @param behind how many are behind ours
  /// @param oursIsWrong whether most others agree on a time that ours does not show
  /// @param oursIsUnset whether ours shows a time before this software was made
  public record View(int ahead, int behind, boolean oursIsWrong, boolean oursIsUnset) {}

  public View view() {
    return new View(drifting.size(), behind.size(), oursIsWrong, oursIsUnset);
  }
}
