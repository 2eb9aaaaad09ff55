package dev.verdigris.bench.accuracy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class FleetPlanTest {
  @Test
  void fiftyHostsLoseOneThenFifteenAndThenSplitInHalves() {
    List<FleetPlan.Phase> phases = new FleetPlan(50).phases(0);

    assertThat(phases).extracting(FleetPlan.Phase::alive).containsExactly(50, 49, 34, 34, 34);
    assertThat(phases).extracting(phase -> phase.side().size()).containsExactly(0, 0, 0, 17, 0);
  }

  @Test
  void partitionSeparatesOneFollowerAndHalfOfTheAskingClients() {
    for (int hosts = 8; hosts <= 63; hosts++) {
      for (int leader = 1; leader <= 3; leader++) {
        var plan = new FleetPlan(hosts);
        FleetPlan.Phase partition = plan.phases(leader).get(3);
        List<Integer> asking = plan.asking();

        assertThat(partition.side()).filteredOn(n -> n <= 3).hasSize(1).doesNotContain(leader);
        assertThat(asking).isNotEmpty().doesNotHaveDuplicates();
        assertThat(asking).allMatch(n -> n > 3 && n <= partition.alive());
        assertThat(2 * asking.stream().filter(partition.side()::contains).count())
            .isEqualTo(asking.size());
      }
    }
  }

  @Test
  void rejectsSizesOutsideTheLimits() {
    for (int hosts : List.of(7, 64)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> new FleetPlan(hosts))
          .withMessage("--hosts must be from 8 to 63, but is " + hosts);
    }
  }
}
