package dev.verdigris.model;

import static dev.verdigris.model.Samples.actor;
import static dev.verdigris.model.Samples.chunk;
import static dev.verdigris.model.Samples.cleared;
import static dev.verdigris.model.Samples.completeVersion;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ActorVersionsTest {
  private static final ActorId A = actor(1);

  /// Versions 1 to 10, where 3 and 4 are gaps and 7 has sequence numbers 0 to 4 out of 0 to 9.
  private static final ActorVersions VERSIONS =
      new ActorVersions(
          new DbVersion(10),
          RangeSet.of(3, 4),
          new TreeMap<>(
              Map.of(new DbVersion(7), new PartialVersion(RangeSet.of(0, 4), new Seq(9)))));

  @Test
  void containsVersionsUpToHeadExceptGapsAndPartials() {
    assertThat(VERSIONS.completeVersions().ranges())
        .containsExactly(
            new RangeSet.Range(1, 2), new RangeSet.Range(5, 6), new RangeSet.Range(8, 10));
    for (long version = 1; version <= 12; version++) {
      assertThat(VERSIONS.contains(new DbVersion(version)))
          .as("version " + version)
          .isEqualTo(VERSIONS.completeVersions().contains(version));
    }
  }

  @Test
  void containsChunkIfAllItsSeqsAreStored() {
    assertThat(VERSIONS.contains(chunk(A, 7, 2, 4, 9))).isTrue();
    assertThat(VERSIONS.contains(chunk(A, 7, 2, 5, 9))).isFalse();
    assertThat(VERSIONS.contains(completeVersion(A, 3))).isFalse();
    assertThat(VERSIONS.contains(completeVersion(A, 10))).isTrue();
    assertThat(VERSIONS.contains(completeVersion(A, 11))).isFalse();
  }

  @Test
  void chunkWithLowerLastSeqIsNew() {
    assertThat(VERSIONS.contains(chunk(A, 7, 0, 4, 4))).isFalse();
  }

  @Test
  void containsClearedRangeIfAllItsVersionsAreComplete() {
    assertThat(VERSIONS.contains(cleared(A, 8, 10))).isTrue();
    assertThat(VERSIONS.contains(cleared(A, 8, 11))).isFalse();
    assertThat(VERSIONS.contains(cleared(A, 2, 3))).isFalse();
    assertThat(VERSIONS.contains(cleared(A, 6, 8))).isFalse();
  }

  @Test
  void isCompleteWithoutGapsAndPartials() {
    assertThat(VERSIONS.isComplete()).isFalse();
    assertThat(ActorVersions.EMPTY.isComplete()).isTrue();
    assertThat(ActorVersions.EMPTY.completeVersions()).isEqualTo(RangeSet.EMPTY);
  }
}
