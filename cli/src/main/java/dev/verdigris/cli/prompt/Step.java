package dev.verdigris.cli.prompt;

import dev.verdigris.sql.StatementText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A part of an entry that is executed with at most one request to the node.
sealed interface Step {
  record Query(StatementText statement) implements Step {}

  /// The statements of one transaction: either those between `BEGIN` and `COMMIT`, or consecutive
  /// write statements.
  record Changes(List<StatementText> statements) implements Step {}

  /// A transaction that ended with `ROLLBACK` and is never sent.
  record Dropped() implements Step {}

  Set<String> READING = Set.of("", "SELECT", "VALUES", "WITH", "EXPLAIN", "PRAGMA");
  Set<String> ENDS = Set.of("COMMIT", "END", "ROLLBACK");

  /// Returns whether every statement ends with a semicolon and every transaction has ended.
  static boolean areComplete(List<StatementText> statements) {
    boolean isOpen = false;
    for (StatementText statement : statements) {
      isOpen = statement.verb().equals("BEGIN") || isOpen && !endsTransaction(statement);
    }
    return !isOpen && (statements.isEmpty() || statements.getLast().isClosed());
  }

  static List<Step> of(List<StatementText> statements) {
    var steps = new ArrayList<Step>();
    var together = new ArrayList<StatementText>();
    boolean isFramed = false;
    for (StatementText statement : statements) {
      if (isFramed ? endsTransaction(statement) : statement.verb().equals("BEGIN")) {
        if (statement.verb().equals("ROLLBACK")) {
          together.clear();
          steps.add(new Dropped());
        }
        flush(together, steps);
        isFramed = !isFramed;
      } else if (!isFramed && READING.contains(statement.verb())) {
        flush(together, steps);
        steps.add(new Query(statement));
      } else {
        together.add(statement);
      }
    }
    flush(together, steps);
    return steps;
  }

  private static boolean endsTransaction(StatementText statement) {
    return ENDS.contains(statement.verb());
  }

  private static void flush(List<StatementText> together, List<Step> steps) {
    if (!together.isEmpty()) {
      steps.add(new Changes(List.copyOf(together)));
      together.clear();
    }
  }
}
