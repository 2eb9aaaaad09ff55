package dev.verdigris.sim.system;

import dev.verdigris.sim.SystemCluster;
import java.util.Optional;

/// Runs seeds of the whole-system simulation.
public final class WholeSystem {
  /// Creates the cluster of a run, for example with an injected bug.
  @FunctionalInterface
  public interface ClusterFactory {
    SystemCluster create(SystemCluster.Settings settings, SystemCluster.Listener listener);
  }

  private WholeSystem() {}

  /// Runs a seed, and adds what it has reached to `coverage`.
  ///
  /// @throws AssertionError with the shortest history that was found to fail in the same way
  static void check(long seed, Coverage coverage) {
    Plan plan = Plan.of(seed);
    SystemRun.Outcome outcome = SystemRun.run(plan, SystemCluster::new);
    coverage.add(outcome);
    if (outcome.failure() != null) {
      throw shrink(plan, outcome.failure(), SystemCluster::new);
    }
  }

  /// Returns why a seed fails, without shrinking its history.
  public static Optional<Throwable> findFailure(long seed, ClusterFactory clusters) {
    return Optional.ofNullable(SystemRun.run(Plan.of(seed), clusters).failure());
  }

  /// Returns the report of a seed that fails.
  public static AssertionError report(long seed, Throwable failure, ClusterFactory clusters) {
    return shrink(Plan.of(seed), failure, clusters);
  }

  private static AssertionError shrink(Plan plan, Throwable failure, ClusterFactory clusters) {
    String symptom = symptomOf(failure);
    Plan shortest =
        Shrinker.shrink(
            plan,
            candidate -> {
              Throwable other = SystemRun.run(candidate, clusters).failure();
              return other != null && symptomOf(other).equals(symptom);
            });
    SystemRun.Outcome outcome = SystemRun.run(shortest, clusters);
    return new AssertionError(
        """
        seed %d: %s
        shrunk from %d steps to %d, on %d hosts with %s:
        %s
        %s
        replay: build/simulate --seed %1$d SystemSimulationTest\
        """
            .formatted(
                plan.seed(),
                failure.getMessage(),
                plan.steps().size(),
                shortest.steps().size(),
                shortest.hosts(),
                shortest.features(),
                outcome.history(),
                outcome.failure()),
        failure);
  }

  /// Two failures count as the same if the same code has thrown them.
  private static String symptomOf(Throwable failure) {
    var frames = new StringBuilder(failure.getClass().getName());
    StackTraceElement[] trace = failure.getStackTrace();
    for (int i = 0; i < Math.min(2, trace.length); i++) {
      frames.append(' ').append(trace[i]);
    }
    return frames.toString();
  }
}
