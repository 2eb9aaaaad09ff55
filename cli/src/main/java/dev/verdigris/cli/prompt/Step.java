package dev.verdigris.cli.prompt;

import dev.verdigris.sql.lexer.StatementText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A part of an entry that is executed with at most one request to the node.
sealed interface Step {
  record Query(StatementText statement) implements Step {}

  /// The statements of one transaction: either those between `BEGIN` and `COMMIT`, or consecutive
  /// write statements.
  record Transaction(List<StatementText> statements) implements Step {}

  /// A transaction that ended with `ROLLBACK` and is never sent.
  record RolledBack() implements Step {}

  Set<String> READ_VERBS = Set.of("", "SELECT", "VALUES", "WITH", "EXPLAIN", "PRAGMA");
  Set<String> END_VERBS = Set.of("COMMIT", "END", "ROLLBACK");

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
    var batch = new ArrayList<StatementText>();
    boolean inTransaction = false;
    for (StatementText statement : statements) {
      if (inTransaction ? endsTransaction(statement) : statement.verb().equals("BEGIN")) {
        if (statement.verb().equals("ROLLBACK")) {
          batch.clear();
          steps.add(new RolledBack());
        }
        flush(batch, steps);
        inTransaction = !inTransaction;
      } else if (!inTransaction && READ_VERBS.contains(statement.verb())) {
        flush(batch, steps);
        steps.add(new Query(statement));
      } else {
        batch.add(statement);
      }
    }
    flush(batch, steps);
    return steps;
  }

  private static boolean endsTransaction(StatementText statement) {
    return END_VERBS.contains(statement.verb());
  }

  private static void flush(List<StatementText> batch, List<Step> steps) {
    if (!batch.isEmpty()) {
      steps.add(new Transaction(List.copyOf(batch)));
      batch.clear();
    }
  }
}
