package dev.verdigris.bench.harness;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One line of the report, with a value for each round.
///
/// @param baseline the values to compare with; empty if there are none
public record Row(
    String name, List<Double> values, List<Double> baseline, @Nullable Target target) {
  private static final String COLUMNS = "%-56s %26s %24s %20s  %s";

  /// A bound for the median of the values or of the per-round ratios.
  public record Target(boolean isRatio, boolean isMinimum, double bound) {
    /// A cost that is no worse than the baseline's, beyond the noise of a shared machine.
    public static final Target NO_HIGHER = ratioAtMost(1.2);

    /// The same for a rate.
    public static final Target NO_LOWER = ratioAtLeast(0.8);

    public static Target ratioAtLeast(double bound) {
      return new Target(true, true, bound);
    }

    public static Target ratioAtMost(double bound) {
      return new Target(true, false, bound);
    }

    public static Target valueAtMost(double bound) {
      return new Target(false, false, bound);
    }

    String text() {
      return (isRatio ? "ratio " : "") + (isMinimum ? ">= " : "<= ") + Rounds.format(bound);
    }
  }

  /// Returns each round's value divided by its baseline.
  public List<Double> ratios() {
    return Rounds.ratios(values, baseline);
  }

  /// Returns whether the row has a target that it does not meet.
  public boolean isMissed() {
    if (target == null) {
      return false;
    }
    double median = Rounds.median(target.isRatio() ? ratios() : values);
    return !(target.isMinimum() ? median >= target.bound() : median <= target.bound());
  }

  /// Returns the heading of a table of [lines][#line].
  public static String heading(String baseline) {
    return COLUMNS.formatted("", "Verdigris", baseline, "ratio", "target");
  }

  public String line() {
    return COLUMNS
        .formatted(
            name,
            Rounds.summary(values),
            Rounds.summary(baseline),
            Rounds.summary(ratios()),
            target == null ? "" : target.text() + (isMissed() ? ": MISSED" : ": met"))
        .stripTrailing();
  }

  public Map<String, Object> toJson() {
    Map<String, Object> json =
        Json.object("name", name.strip(), "rounds", values, "baseline_rounds", baseline);
    if (target != null) {
      json.putAll(Json.object("target", target.text(), "met", !isMissed()));
    }
    return json;
  }
}
