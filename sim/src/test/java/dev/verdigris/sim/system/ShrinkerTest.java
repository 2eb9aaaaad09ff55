package dev.verdigris.sim.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
  @Test
  void keepsOnlyTheStepsAndFeaturesThatTheFailureNeeds() {
    Plan plan = Plan.of(1);
    List<Plan.Step> cause = List.of(plan.steps().get(3), plan.steps().get(20));
    List<Long> seeds = cause.stream().map(Plan.Step::seed).toList();

    Plan shortest =
        Shrinker.shrink(
            plan, each -> each.steps().stream().map(Plan.Step::seed).toList().containsAll(seeds));

    assertThat(shortest.steps()).containsExactlyElementsOf(cause);
    assertThat(shortest.hosts()).isEqualTo(2);
    assertThat(shortest.features())
        .allMatch(feature -> cause.stream().anyMatch(step -> step.action().feature == feature));
  }
}
