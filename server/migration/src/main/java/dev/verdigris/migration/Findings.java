package dev.verdigris.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// What `consul check` has found.
///
/// @param differences the defaults of Consul that a node does not share. They need no acceptance
record Findings(
    List<String> carried, List<String> differences, List<String> decisions, List<Loss> losses) {
  Findings() {
    this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  }

  void print(Report report, Predicate<Loss> accepted) {
    printWithoutLosses(report);
    print(
        report,
        "In use, but not supported:",
        losses.stream().map(each -> (accepted.test(each) ? "accepted: " : "") + each).toList());
  }

  void printWithoutLosses(Report report) {
    print(report, "Carries over:", carried);
    print(report, "Differs from Consul's defaults:", differences);
    print(report, "Needs a decision:", decisions);
  }

  private static void print(Report report, String title, List<String> lines) {
    report.line(title);
    (lines.isEmpty() ? List.of("nothing") : lines).forEach(each -> report.line("  - " + each));
  }
}
