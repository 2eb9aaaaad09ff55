package dev.verdigris.sim.system;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Reduces a failing plan to a short one that fails in the same way, by delta debugging.
final class Shrinker {
  /// The result may not be minimal at this limit.
  private static final int RUNS_MAX = Integer.getInteger("verdigris.sim.shrink-runs", 150);

  private final Predicate<Plan> fails;
  private Plan smallest;
  private int runs;

  private Shrinker(Plan plan, Predicate<Plan> fails) {
    this.fails = fails;
    smallest = plan;
  }

  static Plan shrink(Plan plan, Predicate<Plan> fails) {
    var shrinker = new Shrinker(plan, fails);
    Plan before;
    do {
      before = shrinker.smallest;
      shrinker.removeFeatures();
      shrinker.removeHosts();
      shrinker.removeSteps();
    } while (!shrinker.smallest.equals(before));
    return shrinker.smallest;
  }

  private void removeFeatures() {
    smallest.features().forEach(feature -> accepts(smallest.without(feature)));
  }

  private void removeHosts() {
    for (int hosts = 2; hosts < Math.min(smallest.hosts(), 6); hosts++) {
      accepts(smallest.withHosts(hosts));
    }
  }

  private void removeSteps() {
    for (int size = (smallest.steps().size() + 1) / 2; size > 0; size /= 2) {
      for (int end = smallest.steps().size(); end > 0; end -= size) {
        int start = Math.max(0, end - size);
        if (!accepts(without(start, end, /* keepsTime= */ false)) && size == 1) {
          accepts(without(start, end, /* keepsTime= */ true));
        }
      }
    }
  }

  /// @param keepsTime whether the next step waits for the pause of the first removed one too
  private Plan without(int start, int end, boolean keepsTime) {
    List<Plan.Step> steps = new ArrayList<>(smallest.steps());
    if (keepsTime && end < steps.size()) {
      Plan.Step next = steps.get(end);
      steps.set(
          end,
          new Plan.Step(
              next.pause().plus(steps.get(start).pause()),
              next.action(),
              next.host(),
              next.seed()));
    }
    steps.subList(start, end).clear();
    return smallest.withSteps(steps);
  }

  private boolean accepts(Plan candidate) {
    if (runs++ >= RUNS_MAX || !fails.test(candidate)) {
      return false;
    }
    smallest = candidate;
    return true;
  }
}
