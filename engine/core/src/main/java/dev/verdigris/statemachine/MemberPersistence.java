package dev.verdigris.statemachine;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TimerKey;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Periodically requests that the member list be persisted, if it has changed.
final class MemberPersistence {
  static final Duration PERIOD = Duration.ofMinutes(1);

  private List<PersistedMember> saved;

  MemberPersistence(List<PersistedMember> saved) {
    this.saved = List.copyOf(saved);
  }

  static void startTimer(Consumer<? super Effect> out) {
    out.accept(new Effect.StartTimer(new TimerKey.SaveMembers(), PERIOD));
  }

  /// Returns whether no member is persisted. The first one must not wait for the timer: a copy of a
  /// database without members continues the original's 32-bit keys.
  boolean isEmpty() {
    return saved.isEmpty();
  }

  void saveIfChanged(List<PersistedMember> members, Consumer<? super Effect> out) {
    if (!members.equals(saved)) {
      saved = List.copyOf(members);
      out.accept(new Effect.SaveMembers(saved));
    }
  }
}
