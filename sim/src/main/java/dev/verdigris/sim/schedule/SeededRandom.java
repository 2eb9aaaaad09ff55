package dev.verdigris.sim.schedule;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// The source of all randomness in a run. It derives an independent stream per purpose from one
/// seed, so disabling one fault does not change the random values of the others. Changing a purpose
/// string changes the run of every seed.
public record SeededRandom(long seed) {
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /// Returns a new generator at the start of the purpose's stream. Call it once per purpose and
  /// keep the result.
  public RandomGenerator stream(String purpose) {
    return new SplittableRandom(seedOf(purpose));
  }

  /// Returns a child source from which further streams can be derived.
  public SeededRandom of(String purpose) {
    return new SeededRandom(seedOf(purpose));
  }

  private long seedOf(String purpose) {
    long hash = FNV_OFFSET ^ seed;
    for (int i = 0; i < purpose.length(); i++) {
      hash = (hash ^ purpose.charAt(i)) * FNV_PRIME;
    }
    return new SplittableRandom(hash).nextLong();
  }

  /// Returns a uniformly distributed duration from `min` to `max`, inclusive.
  public static Duration between(Duration min, Duration max, RandomGenerator random) {
    return Duration.ofNanos(random.nextLong(min.toNanos(), max.toNanos() + 1));
  }
}
