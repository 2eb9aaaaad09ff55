package dev.verdigris.crr.types;

import java.util.List;

/// The result of a database check.
///
/// @param findings the problems found, at most `Findings.SHOWN_MAX`
/// @param notShown the number of further problems
/// @param tables the number of replicated tables
/// @param clocks the number of clock rows, including tombstones
/// @param rows the number of rows in replicated tables
/// @param logged the number of version log entries
/// @param sites the number of actors
public record CheckReport(
    List<Finding> findings,
    long notShown,
    long tables,
    long clocks,
    long rows,
    long logged,
    long sites) {
  public CheckReport {
    findings = List.copyOf(findings);
  }

  public boolean isClean() {
    return findings.isEmpty();
  }
}
