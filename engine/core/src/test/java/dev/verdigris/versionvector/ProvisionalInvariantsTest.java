package dev.verdigris.versionvector;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Shows that each invariant can fail.
class ProvisionalInvariantsTest {
  private static final ActorId ACTOR = new ActorId(0, 1);
  private static final RangeSet FIRST = RangeSet.of(1, 1);
  private static final Dependencies LISTED = Dependencies.of(Map.of(ACTOR, FIRST));
  private static final Dependencies NONE = Dependencies.NONE;

  @Test
  void missingDependencyIsReleasedOnlyIntoTheStrandedSet() {
    ProvisionalInvariants.checkRelease(LISTED, false, LISTED);
    assertViolated(() -> ProvisionalInvariants.checkRelease(LISTED, false, NONE));
  }

  @Test
  void awaitedHolderIsReleasedOnlyIntoTheStrandedSet() {
    ProvisionalInvariants.checkRelease(NONE, true, Dependencies.onAllOf(ACTOR));
    assertViolated(() -> ProvisionalInvariants.checkRelease(NONE, true, LISTED));
  }

  @Test
  void provisionalVersionCommitsOnlyWithItsRecord() {
    ProvisionalInvariants.checkCommit(ACTOR, FIRST, new ProvisionalState(LISTED, NONE));
    assertViolated(() -> ProvisionalInvariants.checkCommit(ACTOR, FIRST, ProvisionalState.NONE));
  }

  @Test
  void partialVersionIsProvisionalOnlyWhileSomethingIsAwaited() {
    ProvisionalInvariants.checkPartial(LISTED, LISTED);
    assertViolated(() -> ProvisionalInvariants.checkPartial(LISTED, NONE));
  }

  private static void assertViolated(Runnable check) {
    assertThatThrownBy(check::run).isInstanceOf(InvariantViolationError.class);
  }
}
