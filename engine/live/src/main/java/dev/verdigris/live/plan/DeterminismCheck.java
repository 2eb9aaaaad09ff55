package dev.verdigris.live.plan;

import dev.verdigris.sql.Node;
import dev.verdigris.sql.NonDeterministicTerm;

/// Refuses queries whose result changes by itself: no write tells of that.
final class DeterminismCheck {
  private DeterminismCheck() {}

  /// @throws QueryRefused if it is such a query
  static void check(Node query) {
    for (NonDeterministicTerm part : NonDeterministicTerm.in(query)) {
      switch (part.cause()) {
        case CHANCE ->
            throw new QueryRefused(
                part.text()
                    + " gives another result each "
                    + "time: a live query has to have one result; order and choose rows by "
                    + "their columns");
        case CONNECTION ->
            throw new QueryRefused(
                part.text() + " tells of a connection, and a live query has none");
        case TIME ->
            throw new QueryRefused(
                part.text()
                    + " changes without a write, which "
                    + "a live query cannot notice: give the time as a parameter, and subscribe "
                    + "anew when it has passed");
        case WRITES ->
            throw new QueryRefused(
                part.text()
                    + " changes with every write of "
                    + "the node, whatever it writes: ask for it with a plain query");
        case NODE -> {}
      }
    }
  }
}
