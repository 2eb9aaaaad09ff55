package dev.verdigris.discovery.consulapi.json;

import com.google.re2j.Pattern;
import java.util.List;
import java.util.function.Predicate;

/// One condition of a filter, such as `Service.Port != 80`.
///
/// @param isNegated applies to the selected value. A selector that passes through a list needs only
///     one element that satisfies the negated test, so this differs from `not` in front
record Comparison(List<String> selector, Test test, boolean isNegated) {
  sealed interface Test {}

  record Equals(String value) implements Test {}

  record Contains(String value) implements Test {}

  record Matches(Pattern pattern) implements Test {}

  record IsEmpty() implements Test {}

  /// Returns the predicate for the selected value, given the one for the test without negation.
  <T> Predicate<T> signed(Predicate<T> positive) {
    return isNegated ? positive.negate() : positive;
  }

  /// Returns the result for a map key that does not exist: it is empty, and equals nothing.
  boolean resultForMissingKey() {
    return (test instanceof IsEmpty) != isNegated;
  }

  /// @throws FilterException if the selector continues after a value that has no fields
  void requireEndsAt(int depth) throws FilterException {
    if (depth < selector.size()) {
      throw error("continues after " + String.join(".", selector.subList(0, depth)));
    }
  }

  FilterException error(String problem) {
    return new FilterException("the selector " + String.join(".", selector) + " " + problem);
  }
}
