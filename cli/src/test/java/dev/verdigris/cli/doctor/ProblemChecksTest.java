package dev.verdigris.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.ProblemReply;
import dev.verdigris.node.status.ProblemCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProblemChecksTest {
  @ParameterizedTest
  @CsvSource({
    "corrupt_database, FAULT, true",
    "writer_stalled, FAULT, true",
    "event_loop_stalled, FAULT, true",
    "divergence, FAULT, false",
    "duplicate_actor, FAULT, false",
    "component_failing, FAULT, false",
    "code_of_a_later_release, FAULT, false",
    "not_caught_up, NOTICE, false",
    "isolated, NOTICE, false"
  })
  void reportsAProblemWithItsCode(String code, Finding.Level level, boolean endsTheExamination) {
    var problems = List.of(ProblemReply.fromJson(Map.of("code", code, "message", "the cause")));
    assertThat(ProblemChecks.examine(problems))
        .singleElement()
        .returns(level, Finding::level)
        .returns("the cause (" + code + ")", Finding::problem);
    assertThat(ProblemChecks.preventsOtherChecks(problems)).isEqualTo(endsTheExamination);
  }

  @Test
  void leavesOutAProblemOnlyIfAnotherFindingHasItsDetails() {
    var problems =
        List.of(ProblemReply.fromJson(Map.of("code", "disk_nearly_full", "message", "low")));
    Finding other = Finding.notice("something else", "fix it");
    assertThat(ProblemChecks.examine(ProblemChecks.notAmong(List.of(other), problems))).hasSize(1);
    assertThat(
            ProblemChecks.notAmong(
                List.of(other.explaining(ProblemCode.DISK_NEARLY_FULL)), problems))
        .isEmpty();
  }

  @Test
  void pointsToTheManualForARowThatTheLogCannotName() {
    var problem = ProblemReply.fromJson(Map.of("code", "row_too_large", "message", "the cause"));
    assertThat(ProblemChecks.examine(List.of(problem)).toString())
        .contains("delete the large row on", "(docs/reference/http.md#large-rows)")
        .doesNotContain("log");
  }
}
