package dev.verdigris.sim.system;

import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Everything that determines a run. Each step has its own random numbers, so the plan stays meaningful
/// when [Shrinker] removes other steps.
///
/// @param hosts the number of hosts at the start
record Plan(long seed, int hosts, Set<Feature> features, List<Step> steps) {
  private static final int STEPS_MIN = 30;
  private static final int STEPS_MAX = 120;

  /// The actions of one feature per seed are this many times as frequent, so that it gets long histories too.
  private static final int FOCUS_FACTOR = 5;

  /// One seed in this many has enough hosts for relays, rings and hubs.
  private static final int SEEDS_PER_LARGE_CLUSTER = 12;

  /// @param pause the time since the previous step
  /// @param host selects one of the hosts that exist at that time
  /// @param seed for the step's other choices
  record Step(Duration pause, Action action, int host, long seed) {}

  Plan {
    features = Collections.unmodifiableSortedSet(new TreeSet<>(features));
    steps = List.copyOf(steps);
  }

  /// Turns on a quarter, half or three quarters of the features. If all were always on, some would hide the
  /// bugs that others expose.
  static Plan of(long seed) {
    RandomGenerator random = new SeededRandom(seed).stream("plan");
    int quarters = random.nextInt(1, 4);
    var features = new TreeSet<Feature>();
    for (Feature feature : Feature.values()) {
      if (random.nextInt(4) < quarters) {
        features.add(feature);
      }
    }
    int hosts =
        random.nextInt(SEEDS_PER_LARGE_CLUSTER) == 0 ? random.nextInt(8, 17) : random.nextInt(2, 6);
    return new Plan(seed, hosts, features, steps(features, random));
  }

  /// Half of the steps concern the same host as the step before. A third of the operations that take time are
  /// interrupted by the failure of a host.
  private static List<Step> steps(Set<Feature> features, RandomGenerator random) {
    Feature focus = features.isEmpty() ? null : Choices.anyOf(List.copyOf(features), random);
    List<Action> choices =
        Stream.of(Action.values())
            .filter(action -> action.isEnabledBy(features))
            .flatMap(action ->
                Collections.nCopies(
                    action.weight * (action.feature == focus ? FOCUS_FACTOR : 1), action)
                    .stream())
            .toList();
    List<Action> interruptions =
        Stream.of(Action.DESTROY, Action.DESTROY, Action.CRASH, Action.LOSE_POWER)
            .filter(action -> action.isEnabledBy(features))
            .toList();
    var steps = new ArrayList<Step>();
    int host = 0;
    for (int left = random.nextInt(STEPS_MIN, STEPS_MAX); left > 0; left--) {
      host = random.nextBoolean() ? host : random.nextInt(Integer.MAX_VALUE);
      Action action = Choices.anyOf(choices, random);
      steps.add(new Step(pause(random), action, host, random.nextLong()));
      if (action.takesTime() && !interruptions.isEmpty() && random.nextInt(3) == 0) {
        steps.add(
            new Step(
                pause(random).dividedBy(4),
                Choices.anyOf(interruptions, random),
                random.nextInt(4) > 0 ? host : random.nextInt(Integer.MAX_VALUE),
                random.nextLong()));
      }
    }
    return steps;
  }

  /// Returns from 1 ms to 8 s, with each order of magnitude equally likely.
  private static Duration pause(RandomGenerator random) {
    int magnitude = 1 << random.nextInt(13);
    return Duration.ofMillis(magnitude + random.nextInt(magnitude));
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  Plan withSteps(List<Step> others) {
    return new Plan(seed, hosts, features, others);
  }

  Plan withHosts(int count) {
    return new Plan(seed, count, features, steps);
  }

  Plan without(Feature feature) {
    var rest = new TreeSet<>(features);
    rest.remove(feature);
    return new Plan(
        seed, hosts, rest, steps.stream().filter(step -> step.action.isEnabledBy(rest)).toList());
  }
}
