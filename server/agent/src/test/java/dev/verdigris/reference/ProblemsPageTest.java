package dev.verdigris.reference;

import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.reference.GeneratedPage.Row;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Generates `problems.md` from [ProblemCode].
class ProblemsPageTest {
  @Test
  void pageIsCurrent() throws IOException {
    GeneratedPage.assertCurrent(
        "problems.md", Stream.of(ProblemCode.values()).map(ProblemsPageTest::row).toList());
  }

  private static Row row(ProblemCode code) {
    String critical = code.isCritical() ? "yes" : "no";
    return Row.of("problem", "`" + code.code() + "`", critical, code.cause(), code.remedy());
  }
}
