package dev.verdigris.cli.doctor;

import dev.verdigris.admin.ProblemReply;
import dev.verdigris.node.status.ProblemCode;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Turns the problems that a node reports about itself into findings.
final class ProblemChecks {
  private static final Set<ProblemCode> NOTICES =
      EnumSet.of(ProblemCode.DISK_NEARLY_FULL, ProblemCode.NOT_CAUGHT_UP, ProblemCode.ISOLATED);
  private static final Pattern LINK = Pattern.compile("\\[([^]]+)]\\(([^)]+)\\)");

  private ProblemChecks() {}

  static List<Finding> examine(List<ProblemReply> problems) {
    return problems.stream().map(ProblemChecks::finding).toList();
  }

  /// Leaves out the problems that another check has reported.
  static List<ProblemReply> notAmong(List<Finding> findings, List<ProblemReply> problems) {
    return problems.stream()
        .filter(problem -> findings.stream().noneMatch(finding -> covers(finding, problem)))
        .toList();
  }

  private static boolean covers(Finding finding, ProblemReply problem) {
    return finding.problem().equals(problem.message())
        || (finding.explains() != null && finding.explains().code().equals(problem.code()));
  }

  /// Returns whether the other admin requests could hang or fail because of one of these problems.
  static boolean preventsOtherChecks(List<ProblemReply> problems) {
    List<String> codes =
        List.of(
            ProblemCode.CORRUPT_DATABASE.code(),
            ProblemCode.WRITER_STALLED.code(),
            ProblemCode.EVENT_LOOP_STALLED.code());
    return problems.stream().anyMatch(problem -> codes.contains(problem.code()));
  }

  static boolean has(List<ProblemReply> problems, ProblemCode code) {
    return problems.stream().anyMatch(problem -> problem.code().equals(code.code()));
  }

  private static Finding finding(ProblemReply problem) {
    String text = problem.message() + " (" + problem.code() + ")";
    for (ProblemCode code : ProblemCode.values()) {
      if (code.code().equals(problem.code())) {
        return NOTICES.contains(code)
            ? Finding.notice(text, fix(code))
            : Finding.fault(text, fix(code));
      }
    }
    return Finding.fault(text, "see docs/reference/problems.md of the node's release");
  }

  /// Returns the remedy in the style of the other findings, followed by the pages that it links to.
  private static String fix(ProblemCode code) {
    List<String> pages =
        LINK.matcher(code.remedy())
            .results()
            .map(link -> Path.of("docs/reference", link.group(2)).normalize().toString())
            .toList();
    String text = LINK.matcher(code.remedy()).replaceAll("$1").replaceFirst("\\.$", "");
    return Character.toLowerCase(text.charAt(0))
        + text.substring(1)
        + (pages.isEmpty() ? "" : " (" + String.join(", ", pages) + ")");
  }
}
