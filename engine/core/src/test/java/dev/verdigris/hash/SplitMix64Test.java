package dev.verdigris.hash;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SplitMix64Test {
  @ParameterizedTest
  @ValueSource(longs = {0, 1, -1, 1_234_567, Long.MIN_VALUE})
  void matchesTheGeneratorOfTheJdk(long seed) {
    long expected = new SplittableRandom(seed).nextLong();
    assertThat(SplitMix64.mix(seed)).isEqualTo(expected);
    assertThat(SplitMix64.mix(seed ^ 42, 42)).isEqualTo(expected);
  }
}
