package dev.verdigris.crr.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KeySlotsTest {
  private static TreeSet<ActorId> actors(int count) {
    var random = new SplittableRandom(count);
    var actors = new TreeSet<ActorId>();
    while (actors.size() < count) {
      actors.add(new ActorId(random.nextLong(), random.nextLong()));
    }
    return actors;
  }

  @Test
  void actorsThatKnowEachOtherGetDisjointSlots() {
    TreeSet<ActorId> actors = actors(1_000);
    int end = 0;
    for (int slot :
        actors.stream().map(actor -> KeySlots.slotOf(actor, actors)).sorted().toList()) {
      assertThat(slot).isGreaterThanOrEqualTo(end);
      end = slot + KeySlots.SLOT_SIZE;
    }
    assertThat(end).isLessThanOrEqualTo(1 << KeySlots.BITS);
  }

  @Test
  void returnsNegativeSlotWhenKeySpaceIsFull() {
    TreeSet<ActorId> actors = actors(200);
    assertThat(
            actors.stream()
                .filter(actor -> KeySlots.slotOf(actor, actors, 15, KeySlots.SLOT_SIZE) < 0))
        .hasSizeBetween(72, 150);
  }

  @Test
  void similarActorIdsGetWidelySpreadSlots() {
    var none = new TreeSet<ActorId>();
    var slots = new TreeSet<Integer>();
    for (int id = 1; id <= 100; id++) {
      slots.add(KeySlots.slotOf(new ActorId(0, id), none));
      slots.add(KeySlots.slotOf(new ActorId(id, 0), none));
    }
    assertThat(slots).hasSize(200);
    assertThat(slots.last() - slots.first()).isGreaterThan(1 << KeySlots.BITS - 1);
  }
}
