package dev.verdigris.statemachine;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TimerKey;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Periodically requests that the member list be persisted, if it has changed.
final class MemberPersistence {
  static final Duration PERIOD = Duration.ofMinutes(1);

  /// New distances alone wait one period per this many members. A save rewrites the whole list, and
  /// in a large cluster some distance is always new.
  static final int MEMBERS_PER_SKIPPED_PERIOD = 250;

  /// With up to this many peers, a survivor soon contacts a restarted node that has forgotten it.
  private static final int FEW_PEERS_MAX = 8;

  private static final int SAVED_PER_UNSAVED_MEMBER = 32;

  private List<PersistedMember> saved;
  private long savedActive;
  private int skippedPeriods;

  MemberPersistence(List<PersistedMember> saved) {
    this.saved = List.copyOf(saved);
    savedActive = countActive(saved);
  }

  private static long countActive(List<PersistedMember> members) {
    return members.stream().filter(each -> each.update().liveness().isActive()).count();
  }

  static void startTimer(Consumer<? super Effect> out) {
    out.accept(new Effect.StartTimer(new TimerKey.SaveMembers(), PERIOD));
  }

  /// Returns whether no member is persisted. The first one must not wait for the timer: a copy of a
  /// database without members continues the original's 32-bit keys.
  boolean isEmpty() {
    return saved.isEmpty();
  }

  /// Returns whether the cluster has grown too much to wait for the timer. After a power failure, this
  /// node might otherwise know none of the survivors.
  boolean isOutgrownBy(int peers) {
    return peers > Math.max(FEW_PEERS_MAX, savedActive + savedActive / SAVED_PER_UNSAVED_MEMBER);
  }

  /// Call this once per [#PERIOD].
  void saveIfDue(List<PersistedMember> members, Consumer<? super Effect> out) {
    if (skippedPeriods < members.size() / MEMBERS_PER_SKIPPED_PERIOD && hasSavedStates(members)) {
      skippedPeriods++;
    } else {
      saveIfChanged(members, out);
    }
  }

  private boolean hasSavedStates(List<PersistedMember> members) {
    return members.size() == saved.size()
        && IntStream.range(0, members.size())
            .allMatch(i -> members.get(i).update().equals(saved.get(i).update()));
  }

  void saveIfChanged(List<PersistedMember> members, Consumer<? super Effect> out) {
    if (!members.equals(saved)) {
      saved = List.copyOf(members);
      savedActive = countActive(members);
      skippedPeriods = 0;
      out.accept(new Effect.SaveMembers(saved));
    }
  }
}
