package dev.verdigris.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MemberRemovalsTest {
  private static final ActorId A = new ActorId(0, 1);

  @Test
  void returnSupersedesARemovalEvenIfItsClockIsBehind() {
    MemberRemovals removed = MemberRemovals.NONE.with(A, true, 1_000);
    MemberRemovals returned = removed.with(A, false, 5);
    assertThat(removed.merge(returned)).isEqualTo(returned.merge(removed)).isEqualTo(returned);
    assertThat(returned.merge(returned.with(A, true, 5)).isRemoved(A)).isTrue();
  }

  @Test
  void returnWinsATieInEitherOrder() {
    MemberRemovals removed = MemberRemovals.NONE.with(A, true, 7);
    MemberRemovals returned = MemberRemovals.NONE.with(A, false, 7);
    assertThat(removed.merge(returned)).isEqualTo(returned.merge(removed)).isEqualTo(returned);
  }

  @Test
  void dropsTheOldestEntryAtTheLimit() {
    var entries = new TreeMap<ActorId, MemberRemovals.Entry>();
    for (int i = 0; i <= MemberRemovals.ENTRIES_MAX; i++) {
      entries.put(new ActorId(0, i), new MemberRemovals.Entry(i == 1 ? 0 : 10, true));
    }
    assertThat(new MemberRemovals(entries).entries())
        .hasSize(MemberRemovals.ENTRIES_MAX)
        .doesNotContainKey(A);
  }
}
