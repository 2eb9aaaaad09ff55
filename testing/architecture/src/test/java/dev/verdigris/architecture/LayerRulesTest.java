package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LayerRulesTest {
  @ParameterizedTest
  @CsvSource({
    "server/http, node, 0",
    "engine/live, engine/store, 0",
    "node, server/http, 1",
    "cli, bench, 1",
    "engine/store, node, 1",
    "clients/java, engine/core, 1"
  })
  void reportsOnlyDependenciesOnHigherLayers(String from, String to, int violations) {
    var classes =
        List.of(
            ClassRulesTest.fieldOf(from, "user", "dev/verdigris/used/Planted"),
            ClassRulesTest.fieldOf(to, "used", "java/lang/String"));
    assertThat(LayerRules.check(classes)).hasSize(violations);
  }
}
