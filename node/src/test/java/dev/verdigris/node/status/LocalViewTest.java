package dev.verdigris.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.node.status.LocalView.Requirement;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalViewTest {
  private final CatchUpStatus catchUp = new CatchUpStatus();
  private final ProblemRegistry problems = new ProblemRegistry();
  private boolean isUnableToApply;
  private final LocalView view = new LocalView(catchUp, problems, () -> isUnableToApply);

  @Test
  void timeoutSufficesOnlyForADatabaseThatWasOnceComplete() {
    catchUp.markReady();
    assertThat(met()).isEmpty();

    catchUp.markEverCaughtUp();
    assertThat(met()).containsExactly(Requirement.ONCE_COMPLETE);
  }

  @Test
  void nodeThatHasGivenUpOnALargeRowIsReadyButMayNotAct() {
    catchUp.markGivenUp();

    assertThat(catchUp.isReady()).isTrue();
    assertThat(met()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "DISK_FAILING, CAUGHT_UP",
    "ISOLATED, CAUGHT_UP",
    "ROW_TOO_LARGE, CAUGHT_UP",
    "PARKED_VERSIONS, CURRENT",
    "DIVERGENCE, CURRENT",
    "DISK_NEARLY_FULL, EXACT"
  })
  void problemLimitsWhatACaughtUpNodeMayDo(ProblemCode problem, Requirement highest) {
    catchUp.markCaughtUp();
    problems.raise(problem, "");

    assertThat(met().getLast()).isEqualTo(highest);
  }

  @Test
  void viewIsNotCurrentWhileMergesFail() {
    catchUp.markCaughtUp();
    isUnableToApply = true;

    assertThat(view.objectionTo(Requirement.CURRENT)).contains("cannot store");
  }

  private List<Requirement> met() {
    return Stream.of(Requirement.values()).filter(view::meets).toList();
  }
}
