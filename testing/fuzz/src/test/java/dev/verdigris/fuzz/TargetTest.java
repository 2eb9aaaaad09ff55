package dev.verdigris.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TargetTest {
  private static final Path REPOSITORY = Path.of("../..").toAbsolutePath().normalize();

  static List<String> names() {
    return Target.NAMES;
  }

  @ParameterizedTest
  @MethodSource("names")
  void examplesIncludeValidInputsAndCauseNoFinding(String name) throws IOException {
    try (Target target = Target.named(name)) {
      long accepted = target.examples(REPOSITORY).stream().filter(target::check).count();
      assertThat(accepted).isGreaterThanOrEqualTo(5);
    }
  }
}
