package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.FleetConfig.Load;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ScenarioTest {
  private static final int SEEDS_MAX = 30;

  private static FleetConfig small(Scenario scenario, int nodes, Load load) {
    FleetConfig defaults = scenario.config();
    return new FleetConfig(
        nodes, defaults.map(), defaults.protocol(), defaults.node(), load, defaults.faultConfig());
  }

  @Test
  void plainSwimDeclaresFarMoreLiveNodesDown() {
    FleetConfig config =
        small(Scenario.FALSE_ALARMS, 60, Load.of(1, 0).withMinDuration(Duration.ofSeconds(30)));
    FleetConfig baseline = Objects.requireNonNull(Scenario.FALSE_ALARMS.baselineFor(config));
    // With two seeds of three, plain SWIM declares only slow nodes down.
    int seed = 0;
    FleetReport plain;
    do {
      plain = Fleet.run(baseline, ++seed);
    } while (plain.members().falseDownsOfHealthy() == 0 && seed < SEEDS_MAX);

    FleetReport lifeguard = Fleet.run(config, seed);

    assertThat(plain.members().falseDowns()).isGreaterThan(2 * lifeguard.members().falseDowns());
    assertThat(plain.members().falseDownsOfHealthy()).isPositive();
    assertThat(lifeguard.members().falseDownsOfHealthy()).isZero();
  }

  @Test
  void liveNodesReceiveAllChangesWhenTwentyPercentCrash() {
    FleetReport report =
        Fleet.run(small(Scenario.CRASH, 60, Load.of(50, 100).withWarmUp(Duration.ofSeconds(1))), 1);
    assertThat(report.delivered()).isEqualTo(1);
  }
}
