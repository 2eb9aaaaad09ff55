package dev.verdigris.sim.system;

/// Thrown when a run breaks one of the rules that judge every seed.
final class Violation extends AssertionError {
  private static final long serialVersionUID = 1;

  enum Rule {
    /// An acknowledged write is visible, replaced by a client, or listed as discarded.
    WRITES_SURVIVE,
    /// The cluster has every table that all clients' own statements leave, with their rows.
    TABLES_SURVIVE,
    /// Without concurrent writes, reads and end states equal those of plain SQLite.
    EQUALS_SQLITE,
    /// Soon after the faults end, waits end, and the nodes have the same rows.
    SETTLES
  }

  final Rule rule;

  Violation(Rule rule, String message) {
    super(rule + ": " + message);
    this.rule = rule;
  }
}
