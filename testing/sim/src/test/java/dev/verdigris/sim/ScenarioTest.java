package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.FleetConfig.Load;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ScenarioTest {
  private static FleetConfig small(Scenario scenario, int nodes, Load load) {
    FleetConfig usual = scenario.config();
    return new FleetConfig(
        nodes, usual.map(), usual.protocol(), usual.node(), load, usual.trouble());
  }

  @Test
  void plainSwimHoldsFarMoreOfTheLivingForDead() {
    FleetConfig config =
        small(Scenario.FALSE_ALARMS, 60, Load.of(1, 0).lasting(Duration.ofSeconds(30)));
    FleetReport ours = Fleet.run(config, 1);
    FleetReport plain = Fleet.run(Objects.requireNonNull(Scenario.FALSE_ALARMS.against(config)), 1);
    assertThat(plain.members().falseDowns()).isGreaterThan(2 * ours.members().falseDowns());
    assertThat(plain.members().falseDownsOfWell()).isPositive();
    assertThat(ours.members().falseDownsOfWell()).isZero();
  }

  @Test
  void aFifthThatCrashesCostsTheLivingNothing() {
    FleetReport report =
        Fleet.run(small(Scenario.CRASH, 60, Load.of(50, 100).withWarmUp(Duration.ofSeconds(1))), 1);
    assertThat(report.delivered()).isEqualTo(1);
  }
}
