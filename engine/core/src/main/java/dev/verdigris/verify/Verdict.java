package dev.verdigris.verify;

import java.util.List;

/// The judgement of one replica's state of a row.
sealed interface Verdict {
  Verdict CORRECT = new Correct();
  Verdict IN_FLIGHT = new InFlight();

  record Correct() implements Verdict {}

  /// A version that some replica has not merged yet may explain the difference.
  record InFlight() implements Verdict {}

  record Wrong(Difference.Kind kind, List<String> columns, RowState target) implements Verdict {}

  record Undecided(Difference.Kind kind, List<String> columns) implements Verdict {}
}
