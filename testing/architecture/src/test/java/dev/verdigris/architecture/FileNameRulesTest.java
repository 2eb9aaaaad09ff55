package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileNameRulesTest {
  @ParameterizedTest
  @ValueSource(strings = {"store/:memory:", "a?b", "docs/aux.md", "nul", "end.", "x /y", "a\\b"})
  void reportsNameThatIsInvalidOnWindows(String file) {
    assertThat(FileNameRules.check(List.of(file))).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {".mvn/jvm.config", "docs/auxiliary.md", "store/src/A.java", "a b"})
  void acceptsOrdinaryName(String file) {
    assertThat(FileNameRules.check(List.of(file))).isEmpty();
  }
}
