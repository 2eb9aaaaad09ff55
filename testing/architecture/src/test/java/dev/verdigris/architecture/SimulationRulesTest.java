package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimulationRulesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sim         | NewSimulationTest | @Test void runs() { run(1); }
          sim         | NewSimulationTest | @ParameterizedTest void runs(int seed) {}
          sim         | NewTest           | @Test void runs() { new SimCluster(config(), seed); }
          engine/core | NewTest           | long count = Long.getLong("verdigris.new.seeds", 3);
          node        | NewSimulationTest | @ParameterizedTest void runs(long seed) {}
          """)
  void reportsSimulationThatGetsNoNewSeeds(String module, String name, String code) {
    assertThat(check(module, name, code)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sim         | NewSimulationTest | @ParameterizedTest @ValueSource(longs = {1}) void runs(long seed) {}
          engine/core | NewTest           | @ParameterizedTest void runs(long seed) { new SwimCluster(3, seed); }
          sim         | ScriptedTest      | @Test void runs() { new SimCluster(config(), 1); }
          """)
  void acceptsSeededAndScriptedTests(String module, String name, String code) {
    assertThat(check(module, name, code)).isEmpty();
  }

  private static List<Finding> check(String module, String name, String code) {
    return SimulationRules.check(SourceText.of(module + "/src/test/java/" + name + ".java", code));
  }
}
