package dev.verdigris.cli.doctor;

import java.util.List;

/// Whether the files that a node keeps from templates are as the rows are.
public final class Templates {
  private Templates() {}

  /// @param status of `{"Templates":"Status"}`
  public static List<Finding> examine(Answer status) {
    return status.list().stream()
        .filter(template -> template.has("problem"))
        .map(
            template ->
                Finding.fault(
                    "the file "
                        + template.text("target")
                        + " is not kept from its template: "
                        + template.text("problem"),
                    "mend what it names; it is tried again by itself"))
        .toList();
  }
}
