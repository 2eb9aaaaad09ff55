package dev.verdigris.sim.system;

import java.util.List;
import java.util.random.RandomGenerator;

/// Random choices.
public final class Choices {
  private Choices() {}

  public static <T> T anyOf(List<T> choices, RandomGenerator random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
