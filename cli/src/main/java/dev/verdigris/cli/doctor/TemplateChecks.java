package dev.verdigris.cli.doctor;

import java.util.List;

/// Checks that the files which a node renders from templates are up to date.
public final class TemplateChecks {
  private TemplateChecks() {}

  /// @param status the response to `{"Templates":"Status"}`
  public static List<Finding> examine(AdminResponse status) {
    return status.list().stream()
        .filter(template -> template.has("problem"))
        .map(
            template ->
                Finding.fault(
                    "the file "
                        + template.text("target")
                        + " cannot be updated from its template: "
                        + template.text("problem"),
                    "fix the reported problem; the node retries automatically"))
        .toList();
  }
}
