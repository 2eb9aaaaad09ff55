package dev.verdigris.bench.accuracy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GroupTest {
  @Test
  void everyFaultRunsOnceAndNoGroupIsSplit() {
    for (int testbeds = 1; testbeds <= AccuracyBench.TESTBEDS_MAX; testbeds++) {
      List<List<Fault>> plans = Group.distribute(Set.of(Fault.values()), testbeds);

      assertThat(plans).hasSize(testbeds).allSatisfy(plan -> assertThat(plan).isSorted());
      assertThat(plans.stream().flatMap(List::stream)).containsExactlyInAnyOrder(Fault.values());
      assertThat(plans.stream().flatMap(plan -> plan.stream().map(f -> f.group).distinct()))
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void noTestbedStartsWithoutFaults() {
    assertThat(Group.distribute(Set.of(Fault.HANG, Fault.ONE_WAY), 3))
        .containsExactly(List.of(Fault.HANG, Fault.ONE_WAY));
  }
}
