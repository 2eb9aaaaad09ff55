package dev.verdigris.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResourceUsageTest {
  /// Servers start many short-lived processes, whose CPU time is otherwise lost when they exit.
  @Test
  void cpuTimeIncludesExitedChildrenForAnyProgramName() {
    assertThat(
            ResourceUsage.seconds(
                "42 (a) b (c) S 1 42 42 0 -1 4194560 900 8 7 6 100 25 10 40 20 0", "5000 1 1"))
        .isEqualTo(1.75);
  }

  @Test
  void cpuTimeBelowOneTickIsCounted() {
    assertThat(
            ResourceUsage.seconds(
                "42 (a) S 1 42 42 0 -1 4194560 900 8 7 6 0 0 0 0 20 0", "9000000 1 1"))
        .isEqualTo(0.009);
  }

  @Test
  void memoryFieldIsMatchedByExactName() {
    String report =
        """
        Pss:                 300 kB
        Pss_Anon:              5 kB
        """;
    assertThat(ResourceUsage.bytes(report, "Pss_Anon")).isEqualTo(5 * 1024);
    assertThat(ResourceUsage.bytes(report, "Pss_Shmem")).isZero();
  }
}
