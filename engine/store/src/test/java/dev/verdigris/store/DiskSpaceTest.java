package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskSpaceTest {
  @ParameterizedTest(name = "{0} MiB free of {1}")
  @CsvSource({
    "255, 1000, true, true",
    "256, 1000, false, false",
    "5119, 102400, true, false",
    "5120, 102400, false, false",
    "10239, 10000000, true, false",
    "10240, 10000000, false, false",
    "0, 1000, true, true",
    "0, 0, false, false"
  })
  void nearlyFullDependsOnFreeBytesAndFreeShare(
      long free, long total, boolean isNearlyFull, boolean isCriticallyLow) {
    var space = new DiskSpace(free << 20, total << 20);
    assertThat(space.isNearlyFull()).isEqualTo(isNearlyFull);
    assertThat(space.isCriticallyLow()).isEqualTo(isCriticallyLow);
  }
}
