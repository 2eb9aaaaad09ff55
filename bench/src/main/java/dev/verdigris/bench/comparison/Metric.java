package dev.verdigris.bench.comparison;

import java.util.Locale;

/// The metric that one report row shows.
///
/// @param name a human-readable name
/// @param unit the unit, such as `/s`
/// @param preference whether higher or lower values are better
record Metric(String name, String unit, Preference preference) {
  enum Preference {
    HIGHER,
    LOWER
  }

  static Metric higherIsBetter(String name, String unit) {
    return new Metric(name, unit, Preference.HIGHER);
  }

  static Metric lowerIsBetter(String name, String unit) {
    return new Metric(name, unit, Preference.LOWER);
  }

  /// Returns how many times better `value` is than `otherValue`: above 1 if it is better, and NaN
  /// if either is NaN.
  double ratio(double value, double otherValue) {
    return switch (preference) {
      case HIGHER -> value / otherValue;
      case LOWER -> otherValue / value;
    };
  }

  /// Formats a value with about three significant digits.
  String format(double value) {
    if (Double.isNaN(value)) {
      return "-";
    }
    int decimals = value >= 100 ? 0 : value >= 10 ? 1 : 2;
    return String.format(Locale.ROOT, "%,." + decimals + "f", value);
  }
}
