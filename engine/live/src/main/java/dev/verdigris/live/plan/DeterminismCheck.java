package dev.verdigris.live.plan;

import dev.verdigris.sql.Node;
import dev.verdigris.sql.NonDeterministicTerm;

/// Rejects queries whose result can change without a write to their tables, because a live query
/// cannot detect such a change.
final class DeterminismCheck {
  private DeterminismCheck() {}

  /// @throws NonDeterministicQueryException if the query is non-deterministic
  static void check(Node query) {
    for (NonDeterministicTerm term : NonDeterministicTerm.in(query)) {
      switch (term.cause()) {
        case RANDOMNESS ->
            throw new NonDeterministicQueryException(
                term.text()
                    + " is non-deterministic and cannot be used in a live query: order and filter"
                    + " rows by their columns instead");
        case CONNECTION ->
            throw new NonDeterministicQueryException(
                term.text()
                    + " depends on the state of a connection and cannot be used in a live query");
        case TIME ->
            throw new NonDeterministicQueryException(
                term.text()
                    + " changes without a write, which a live query cannot detect: pass the time as"
                    + " a parameter, and subscribe again when it is out of date");
        case WRITES ->
            throw new NonDeterministicQueryException(
                term.text()
                    + " changes with every write to any table on the node: use an ordinary query"
                    + " instead");
        case NODE -> {}
      }
    }
  }
}
