package dev.verdigris.healthprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.time.Moment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OutageTest {
  private static final Moment NOW = Moment.START;

  private final Outage outage = new Outage(null, NOW);

  @ParameterizedTest
  @EnumSource(names = {"INCOMPLETE", "UNREACHABLE"})
  void failingInstanceOfASuspectedOwnerStaysOutUntilItIsConfirmed(Evidence weaker) {
    assertThat(keeps(weaker)).isTrue();
    assertThat(keeps(Evidence.FAILING)).isFalse();
    assertThat(keeps(weaker)).isFalse();
    assertThat(keeps(Evidence.CONFIRMED)).isTrue();
    assertThat(keeps(weaker)).isTrue();
  }

  @Test
  void gracePeriodOfAnOwnerThatIsDeclaredDownDoesNotReadmitAFailingInstance() {
    assertThat(keeps(Evidence.FAILING)).isFalse();
    outage.downAt = NOW;
    outage.back("web", NOW);

    assertThat(keeps(Evidence.INCOMPLETE)).isFalse();
  }

  private boolean keeps(Evidence evidence) {
    return outage.keeps("web", evidence, false, true, NOW);
  }
}
