package dev.verdigris.healthprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IsolationDetectorTest {
  private static final ActorId FIRST = new ActorId(0, 0);

  private final IsolationDetector detector = new IsolationDetector();

  private static Moment second(long second) {
    return Moment.START.plus(Duration.ofSeconds(second));
  }

  private void lose(int members, int peers) {
    for (int i = 0; i < members; i++) {
      detector.addLost(new ActorId(0, i), second(1));
    }
    detector.update(peers - members, 0, false, second(1));
  }

  @ParameterizedTest
  @CsvSource({"1, 1, false", "2, 1, false", "2, 2, true", "3, 2, false", "4, 3, true"})
  void onlyAMinorityIsIsolated(int peers, int lost, boolean expected) {
    lose(lost, peers);

    assertThat(detector.isCutOffFrom(FIRST)).isEqualTo(expected);
  }

  @Test
  void isolationLastsUntilMostMembersReturn() {
    lose(4, 4);
    detector.update(0, 0, false, second(10_000));
    assertThat(detector.isIsolated()).isTrue();

    for (int i = 1; i < 4; i++) {
      detector.removeLost(new ActorId(0, i));
    }
    detector.update(3, 0, false, second(10_001));

    assertThat(detector.isCutOffFrom(FIRST)).isFalse();
  }

  @Test
  void membersThatFailOneByOneDoNotIsolate() {
    for (int i = 0; i < 4; i++) {
      detector.addLost(new ActorId(0, i), second(i * 60L));
      detector.update(3 - i, 0, false, second(i * 60L));
    }

    assertThat(detector.isIsolated()).isFalse();
  }

  @Test
  void missingMemberIsAwaitedWhileOthersKeepReturning() {
    lose(4, 4);
    detector.removeLost(new ActorId(0, 1));
    detector.removeLost(new ActorId(0, 2));
    detector.update(2, 0, false, second(100));
    detector.removeLost(new ActorId(0, 3));
    detector.update(3, 0, false, second(107));

    detector.update(3, 0, false, second(114));
    assertThat(detector.awaits(FIRST)).isTrue();
    detector.update(3, 0, false, second(116));
    assertThat(detector.awaits(FIRST)).isFalse();
  }

  @Test
  void suspicionThatIsRefutedAtOnceIsNoPartition() {
    lose(2, 2);
    detector.removeLost(new ActorId(0, 1));

    detector.update(1, 0, false, second(1).plus(Duration.ofMillis(200)));

    assertThat(detector.isHealing()).isFalse();
  }

  @Test
  void membersThatLeaveAreNotLost() {
    detector.update(0, 0, false, second(1));

    assertThat(detector.isIsolated()).isFalse();
  }

  @Test
  void nodeThatDistrustsItselfIsIsolatedByItsFirstLosses() {
    lose(4, 100);
    detector.update(96, 0, true, second(2));

    assertThat(detector.isCutOffFrom(FIRST)).isTrue();
  }
}
