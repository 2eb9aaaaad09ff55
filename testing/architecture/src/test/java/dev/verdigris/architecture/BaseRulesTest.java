package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BaseRulesTest {
  @ParameterizedTest
  @CsvSource({"node, cli, 0", "node, node, 1"})
  void reportsClassWithUsersInOnlyOneModule(String first, String second, int violations) {
    var shared = ClassRulesTest.fieldOf(BaseRules.MODULE, "shared", "java/lang/String");
    var classes =
        List.of(
            shared,
            ClassRulesTest.fieldOf(first, "first", shared.name()),
            ClassRulesTest.fieldOf(second, "second", shared.name()));
    assertThat(BaseRules.check(classes)).hasSize(violations);
  }
}
