package dev.verdigris.bench.comparison;

import java.util.Locale;

/// What one line of the table is about.
///
/// @param name in words
/// @param unit such as `/s`
/// @param best whether more or less of it is better
record Measure(String name, String unit, Best best) {
  enum Best {
    MOST,
    LEAST
  }

  static Measure most(String name, String unit) {
    return new Measure(name, unit, Best.MOST);
  }

  static Measure least(String name, String unit) {
    return new Measure(name, unit, Best.LEAST);
  }

  /// How many times as good `ours` is; above 1 if it is better. NaN if either is.
  double ratio(double ours, double theirs) {
    return switch (best) {
      case MOST -> ours / theirs;
      case LEAST -> theirs / ours;
    };
  }

  /// With three digits that say something.
  String format(double value) {
    if (Double.isNaN(value)) {
      return "-";
    }
    int decimals = value >= 100 ? 0 : value >= 10 ? 1 : 2;
    return String.format(Locale.ROOT, "%,." + decimals + "f", value);
  }
}
