package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PackageCyclesTest {
  @Test
  void reportsIndirectCycleOnceWithItsClasses() {
    var classes = List.of(uses("node", "a", "b"), uses("node", "b", "c"), uses("node", "c", "a"));
    assertThat(PackageCycles.check(classes))
        .singleElement()
        .asString()
        .endsWith("a.Planted uses b.Planted, b.Planted uses c.Planted, c.Planted uses a.Planted.");
  }

  @Test
  void acceptsTwoPathsToOnePackage() {
    var classes =
        List.of(
            uses("node", "a", "b"),
            uses("node", "a", "c"),
            uses("node", "b", "c"),
            uses("node", "c", "c"));
    assertThat(PackageCycles.check(classes)).isEmpty();
  }

  @Test
  void ignoresModulesThatAreNotShipped() {
    var classes = List.of(uses("bench", "a", "b"), uses("bench", "b", "a"));
    assertThat(PackageCycles.check(classes)).isEmpty();
  }

  private static Bytecode uses(String module, String from, String to) {
    return ClassRulesTest.fieldOf(module, from, "dev/verdigris/" + to + "/Planted");
  }
}
