package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class MemoryAttributionTest {
  private final MemoryAttribution<String> memory = new MemoryAttribution<>();

  private void update(long growth, long first, long second, long process) {
    memory.update(growth, Map.of("first", first, "second", second), process, "second"::equals);
  }

  @Test
  void growthOfOtherThreadsIsNotChargedToStatements() {
    update(1_000, 1, 3, 10);

    assertThat(memory.bytes("first")).isEqualTo(100);
    assertThat(memory.bytes("second")).isEqualTo(300);
  }

  @Test
  void memoryThatIsFreedAgainDoesNotAccumulate() {
    for (int i = 0; i < 100; i++) {
      update(1_000, 9, 0, 10);
      update(-1_000, 0, 0, 0);
    }

    assertThat(memory.bytes("first")).isZero();
  }

  @Test
  void freesOfStoppedOrEndedStatementsDoNotRelieveOthers() {
    update(1_000, 4, 6, 10);
    update(-300, 0, 0, 0);
    memory.update(-300, Map.of("first", 0L), 0, _ -> false);

    assertThat(memory.bytes("first")).isEqualTo(400);
  }
}
