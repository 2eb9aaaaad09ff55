package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PackageDependenciesTest {
  private static final List<Bytecode> SWIM_USES_MODEL =
      List.of(ClassRulesTest.fieldOf("engine/core", "swim", "dev/verdigris/model/ActorId"));

  @Test
  void acceptsListedDependency() {
    assertThat(PackageDependencies.check(SWIM_USES_MODEL, List.of("# why", "", "swim -> model")))
        .isEmpty();
  }

  @Test
  void reportsUnlistedDependencyAtItsUse() {
    var call = ClassRulesTest.caller("engine/core", "swim", "dev/verdigris/sync/Needs", "m", "()V");
    assertThat(PackageDependencies.check(List.of(call), List.of()))
        .singleElement()
        .asString()
        .startsWith("engine/core/src/main/java/dev/verdigris/swim/Planted.java:7: new dependency")
        .contains("swim -> sync");
  }

  @Test
  void reportsUnusedEntry() {
    assertThat(PackageDependencies.check(SWIM_USES_MODEL, List.of("swim -> model", "swim -> sync")))
        .singleElement()
        .hasToString(PackageDependencies.LIST + ":2: swim -> sync: nothing uses it; remove it.");
  }

  @Test
  void reportsUnsortedOrDuplicateEntry() {
    var bothWays =
        List.of(
            SWIM_USES_MODEL.getFirst(),
            ClassRulesTest.fieldOf("engine/core", "crdt", "dev/verdigris/model/ActorId"));
    assertThat(PackageDependencies.check(bothWays, List.of("swim -> model", "crdt -> model")))
        .hasSize(1);
    assertThat(
            PackageDependencies.check(SWIM_USES_MODEL, List.of("swim -> model", "swim -> model")))
        .hasSize(1);
  }
}
