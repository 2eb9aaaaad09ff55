package dev.verdigris.discovery.loader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.model.NodeLiveness;
import dev.verdigris.model.ActorId;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutageDetectorTest {
  private static final long SECOND = 1_000_000_000L;

  private final OutageDetector detector = new OutageDetector();

  private static Set<ActorId> actors(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> new ActorId(0, i)).collect(Collectors.toSet());
  }

  /// The members below `down` are down, and the others up to `peers` are active.
  private void update(int down, int peers, long second) {
    detector.update(actors(down, peers), actors(0, down), false, second * SECOND);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, FAILED",
    "2, 1, FAILED",
    "2, 2, UNREACHABLE",
    "3, 2, FAILED",
    "4, 3, UNREACHABLE"
  })
  void lostMembersAreUnreachableOnlyForAMinority(int peers, int lost, NodeLiveness expected) {
    update(0, peers, 0);
    update(lost, peers, 1);

    assertThat(detector.livenessOf(new ActorId(0, 0))).isEqualTo(expected);
  }

  @Test
  void isolationLastsUntilMostMembersReturn() {
    update(0, 4, 0);
    update(4, 4, 1);
    update(4, 4, 10_000);
    assertThat(detector.isIsolated()).isTrue();

    update(1, 4, 10_001);

    assertThat(detector.livenessOf(new ActorId(0, 0))).isEqualTo(NodeLiveness.FAILED);
  }

  @Test
  void membersThatFailOneByOneStayFailed() {
    for (int down = 0; down <= 4; down++) {
      update(down, 4, down * 60L);
    }

    assertThat(detector.isIsolated()).isFalse();
  }

  @Test
  void membersThatLeaveAreNotLost() {
    update(0, 4, 0);
    detector.update(Set.of(), Set.of(), false, SECOND);

    assertThat(detector.isIsolated()).isFalse();
  }

  @Test
  void nodeWhoseProbesAllFailDistrustsItsFirstVerdicts() {
    update(0, 100, 0);
    detector.update(actors(4, 100), actors(0, 4), true, SECOND);

    assertThat(detector.livenessOf(new ActorId(0, 0))).isEqualTo(NodeLiveness.UNREACHABLE);
  }
}
