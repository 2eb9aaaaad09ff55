package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Rounds;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One line of the report, with a value for each round.
///
/// @param baseline the values to compare with; empty if there are none
record Row(String name, List<Double> values, List<Double> baseline, @Nullable Target target) {
  /// A bound for the median of the values or of the per-round ratios.
  record Target(boolean isRatio, boolean isMinimum, double bound) {
    static Target ratioAtLeast(double bound) {
      return new Target(true, true, bound);
    }

    static Target ratioAtMost(double bound) {
      return new Target(true, false, bound);
    }

    static Target valueAtMost(double bound) {
      return new Target(false, false, bound);
    }

    String text() {
      return (isRatio ? "ratio " : "") + (isMinimum ? ">= " : "<= ") + Rounds.format(bound);
    }
  }

  /// Returns each round's value divided by its baseline.
  List<Double> ratios() {
    return Rounds.ratios(values, baseline);
  }

  /// Returns whether the row has a target that it does not meet.
  boolean isMissed() {
    if (target == null) {
      return false;
    }
    double median = Rounds.median(target.isRatio() ? ratios() : values);
    return !(target.isMinimum() ? median >= target.bound() : median <= target.bound());
  }
}
