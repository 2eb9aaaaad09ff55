package dev.verdigris.crr.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyBlocksTest {
  private final Random random = new Random(1);

  private List<ActorId> actors(int count) {
    return Stream.generate(() -> new ActorId(random.nextLong(), random.nextLong()))
        .limit(count)
        .toList();
  }

  private static BitSet owned(KeyBlocks blocks) {
    var owned = new BitSet();
    for (int block = 0; block < KeyBlocks.COUNT; block++) {
      owned.set(block, blocks.owns(KeyBlocks.KEY_MIN + (long) block * KeyBlocks.SIZE));
    }
    return owned;
  }

  @Test
  void actorsThatKnowEachOtherShareNoBlockWhicheverOthersTheyKnow() {
    List<ActorId> acquainted = actors(5);
    var taken = new BitSet();
    for (ActorId actor : acquainted) {
      var known = new TreeSet<>(acquainted);
      known.addAll(actors(3));
      BitSet owned = owned(new KeyBlocks(actor, known));

      assertThat(owned.intersects(taken)).isFalse();
      assertThat(owned.cardinality()).isGreaterThan(KeyBlocks.COUNT / 9);
      taken.or(owned);
    }
  }

  @Test
  void blocksAvoidTheSlotThatAnotherActorUsesInRelease010() {
    var known = new TreeSet<>(actors(2));
    long slot = KeySlots.slotOf(known.first(), known, 31, 1 << 20);
    var blocks = new KeyBlocks(known.last(), known);

    for (long key = slot; key < slot + (1 << 20); key += 1024) {
      assertThat(blocks.owns(key)).isFalse();
    }
  }
}
