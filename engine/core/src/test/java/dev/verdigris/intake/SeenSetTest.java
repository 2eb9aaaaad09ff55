package dev.verdigris.intake;

import static dev.verdigris.model.Samples.actor;
import static dev.verdigris.model.Samples.chunk;
import static dev.verdigris.model.Samples.completeVersion;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Changeset;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SeenSetTest {
  @Test
  void chunkIsNewOnlyOnce() {
    var seenSet = new SeenSet(8);
    assertThat(seenSet.add(chunk(actor(1), 5, 0, 4, 9))).isTrue();
    assertThat(seenSet.add(chunk(actor(1), 5, 5, 9, 9))).isTrue();
    assertThat(seenSet.add(chunk(actor(1), 5, 0, 4, 9))).isFalse();
    assertThat(seenSet.add(chunk(actor(1), 5, 2, 7, 9))).isFalse();
    assertThat(seenSet.add(completeVersion(actor(2), 5))).isTrue();
  }

  /// Covers many versions and actors, repeated in random order, with capacity for only a few.
  @Test
  void chunkIsNeverNewTwiceEvenAfterEviction() {
    for (long seed = 0; seed < 20; seed++) {
      var random = new SplittableRandom(seed);
      var seenSet = new SeenSet(3);
      Map<String, Integer> firsts = new TreeMap<>();
      for (int i = 0; i < 4_000; i++) {
        int actor = random.nextInt(6);
        // Uses only even versions, so that the stored ranges never merge.
        int version = 2 * (1 + random.nextInt(600));
        int lastSeq = version % 3;
        int first = random.nextInt(lastSeq + 1);
        Changeset.Full piece = chunk(actor(actor), version, first, first, lastSeq);
        if (seenSet.add(piece)) {
          firsts.merge(actor + "/" + version + "/" + first, 1, Integer::sum);
        }
      }
      assertThat(firsts.values()).as("seed " + seed).isNotEmpty().containsOnly(1);
    }
  }

  @Test
  void manyPartialVersionsUseBoundedMemory() {
    var seenSet = new SeenSet(1);
    int seqCount = 4 * SeenSet.RANGES_PER_ACTOR_MAX;
    for (int version = 1; version <= 50; version += 2) {
      int firsts = 0;
      for (int seq = 0; seq < seqCount; seq += 2) {
        firsts += seenSet.add(chunk(actor(1), version, seq, seq, seqCount)) ? 1 : 0;
        assertThat(seenSet.rangesOf(actor(1))).isLessThanOrEqualTo(SeenSet.RANGES_PER_ACTOR_MAX);
      }
      assertThat(firsts).as("chunks that arrive in order are all new").isEqualTo(seqCount / 2);
    }
  }
}
