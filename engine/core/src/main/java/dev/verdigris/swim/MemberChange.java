package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.StartTimer;
import dev.verdigris.protocol.Effect.StopTimer;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Event.DownReason;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.TimerKey;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The result of applying a membership update.
///
/// @param before the member's previous state; null if it was unknown
/// @param evicted the member that was removed from a full member list to admit this one
record MemberChange(Member member, @Nullable MemberUpdate before, @Nullable ActorId evicted) {
  private boolean isNewGeneration() {
    return before == null || !before.member().equals(member.identity());
  }

  private boolean wasActive() {
    return before != null && before.liveness().isActive();
  }

  /// Returns whether the update only added accusers to an existing suspicion.
  boolean isConfirmation() {
    return before != null && Member.isSameSuspicion(before, member.state());
  }

  boolean isUp() {
    return member.isActive() && isNewGeneration();
  }

  /// Returns whether a member that was down is active again.
  boolean isReturn() {
    return before != null && !wasActive() && member.isActive();
  }

  /// Returns whether a member that was suspected or down is alive again.
  boolean isRecovery() {
    return before != null
        && before.liveness() != Liveness.ALIVE
        && member.liveness() == Liveness.ALIVE;
  }

  boolean isSuspicion() {
    return member.liveness() == Liveness.SUSPECT && !isConfirmation();
  }

  boolean isDown() {
    return !member.isActive() && wasActive();
  }

  /// Emits the timers and events that result from this change.
  ///
  /// @param reason the reason to report if the member went down
  void emitEffects(Duration removeDownAfter, DownReason reason, Consumer<? super Effect> out) {
    if (isConfirmation()) {
      return;
    }
    ActorId actor = member.actor();
    if (evicted != null) {
      out.accept(new StopTimer(new TimerKey.RemoveMember(evicted)));
    }
    if (before != null) {
      switch (before.liveness()) {
        case ALIVE -> {}
        case SUSPECT -> out.accept(new StopTimer(new TimerKey.Suspicion(actor)));
        case DOWN -> out.accept(new StopTimer(new TimerKey.RemoveMember(actor)));
      }
    }
    if (isUp()) {
      out.accept(new Effect.EmitEvent(new Event.MemberUp(member.identity())));
    } else if (member.liveness() == Liveness.ALIVE
        && before != null
        && before.liveness() == Liveness.SUSPECT) {
      out.accept(new Effect.EmitEvent(new Event.MemberCleared(member.identity())));
    }
    switch (member.liveness()) {
      case ALIVE -> {}
      case SUSPECT ->
          out.accept(
              new Effect.EmitEvent(
                  new Event.MemberSuspected(member.identity(), member.state().accusers())));
      case DOWN -> {
        out.accept(new StartTimer(new TimerKey.RemoveMember(actor), removeDownAfter));
        if (isDown()) {
          out.accept(new Effect.EmitEvent(new Event.MemberDown(member.identity(), reason)));
        }
      }
    }
  }
}
