package dev.verdigris.cli.doctor;

import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.templates.component.TemplateReply;
import java.util.List;

/// Checks that the files which a node renders from templates are up to date.
public final class TemplateChecks {
  private TemplateChecks() {}

  public static List<Finding> examine(List<TemplateReply> templates) {
    return templates.stream()
        .filter(template -> template.problem() != null)
        .map(template ->
            Finding.fault(
                    "the file "
                        + template.target()
                        + " cannot be updated from its template: "
                        + template.problem(),
                    "fix the reported problem; the node retries automatically")
                .explaining(ProblemCode.TEMPLATE_FAILING))
        .toList();
  }
}
