package dev.verdigris.crr.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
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
  void everyNewHostOwnsBlocksAfterManyPastOnes() {
    List<ActorId> past = actors(25_000);
    for (ActorId host : actors(10)) {
      var owners = new SlotOwners(host);
      past.forEach(owners::addActor);
      assertThat(owned(owners.blocks(_ -> true)).cardinality()).isGreaterThan(30);
    }
  }

  @Test
  void liveMemberKeepsItsBlocksWhileManyOtherActorsWrite() {
    List<ActorId> pair = actors(2);
    var taken = new BitSet();
    for (ActorId host : pair) {
      var owners = new SlotOwners(host);
      ActorId peer = pair.get(1 - pair.indexOf(host));
      var identity =
          new Identity(peer, new NodeAddress(0, 1, 1), Timestamp.ZERO, ClusterId.DEFAULT);
      owners.setMembers(
          List.of(new PersistedMember(new MemberUpdate(identity, 0, Liveness.ALIVE), null)));
      actors(2 * SlotOwners.RECENT_MAX).forEach(owners::addActor);
      assertThat(owners.actors()).contains(peer).hasSize(SlotOwners.RECENT_MAX + 2);
      BitSet owned = owned(owners.blocks(_ -> true));
      assertThat(owned.intersects(taken)).isFalse();
      taken.or(owned);
    }
  }
}
