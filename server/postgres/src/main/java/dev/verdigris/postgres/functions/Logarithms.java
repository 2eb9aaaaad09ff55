package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.types.TextValues;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.function.Function;

/// Logarithms, exponentials and fractional powers of `numeric`. As in PostgreSQL, a result has at
/// least 16 significant digits, and at least the scale of its arguments.
final class Logarithms {
  private static final int SIGNIFICANT_DIGITS_MIN = 16;
  private static final int SCALE_MAX = 1_000;

  /// The digits that are computed beyond those of the result.
  private static final int GUARD_DIGITS = 30;

  /// The largest magnitude of an exponent of e. It bounds the length of a result.
  private static final int EXPONENT_MAX = 2_000;

  /// The digits of the logarithm from which the magnitude of a power is estimated.
  private static final int ROUGH_DIGITS = 8;

  private static final double LOG10_OF_E = 0.434294481903252;
  private static final MathContext ESTIMATE = new MathContext(GUARD_DIGITS);
  private static final BigDecimal TENTH = new BigDecimal("0.1");

  private Logarithms() {}

  static void addTo(FunctionTable table) {
    table.strict(
        "exp(numeric) numeric",
        a -> exp(_ -> a.decimal(0), a.decimal(0).doubleValue(), a.decimal(0).scale()));
    table.strict("ln(numeric) numeric", a -> ln(a.decimal(0)));
    table.strict("log(numeric) numeric", a -> log(BigDecimal.TEN, a.decimal(0)));
    table.strict("log10(numeric) numeric", a -> log(BigDecimal.TEN, a.decimal(0)));
    table.strict("log(numeric,numeric) numeric", a -> log(a.decimal(0), a.decimal(1)));
  }

  /// Raises a number that is not negative to a fractional power.
  static BigDecimal power(BigDecimal base, BigDecimal exponent) {
    if (base.signum() == 0) {
      return BigDecimal.ZERO.setScale(SIGNIFICANT_DIGITS_MIN);
    }
    // Near a power of ten, the result's scale depends on how PostgreSQL rounds its estimate.
    int rough = Math.max(0, ROUGH_DIGITS - magnitudeOfLn(base));
    BigDecimal estimate =
        ln(base, ESTIMATE)
            .setScale(rough, RoundingMode.HALF_UP)
            .multiply(exponent)
            .setScale(rough, RoundingMode.HALF_UP);
    return exp(
        digits -> ln(base, digits).multiply(exponent, digits),
        estimate.doubleValue(),
        Math.max(base.scale(), exponent.scale()));
  }

  private static BigDecimal ln(BigDecimal number) {
    int scale = scale(magnitudeOfLn(number), number.scale());
    return ln(number, new MathContext(scale + GUARD_DIGITS)).setScale(scale, RoundingMode.HALF_UP);
  }

  private static BigDecimal log(BigDecimal base, BigDecimal number) {
    int magnitude = magnitudeOfLn(number) - magnitudeOfLn(base);
    int scale = scale(magnitude, Math.max(base.scale(), number.scale()));
    if (base.compareTo(BigDecimal.ONE) == 0) {
      throw TextValues.error("22012", "division by zero");
    }
    var digits = new MathContext(scale + Math.clamp(magnitude, 0, SCALE_MAX) + GUARD_DIGITS);
    return ln(number, digits).divide(ln(base, digits), scale, RoundingMode.HALF_UP);
  }

  /// @param exponent computes the exponent to a given precision
  private static BigDecimal exp(
      Function<MathContext, BigDecimal> exponent, double estimate, int argumentScale) {
    if (Math.abs(estimate) > EXPONENT_MAX) {
      throw TextValues.error(
          "0A000",
          "numeric powers beyond e^"
              + EXPONENT_MAX
              + " or e^-"
              + EXPONENT_MAX
              + " are not supported; compute with logarithms");
    }
    int magnitude = (int) (estimate * LOG10_OF_E);
    int scale = scale(magnitude, argumentScale);
    var digits = new MathContext(scale + Math.max(0, magnitude) + GUARD_DIGITS);
    // The series converges quickly for a fraction of the exponent, and squaring restores the rest.
    int halvings = Math.max(0, Math.getExponent(estimate) + 4);
    BigDecimal fraction = exponent.apply(digits).divide(BigDecimal.TWO.pow(halvings), digits);
    BigDecimal sum = BigDecimal.ONE;
    BigDecimal term = fraction;
    for (int n = 2; isSignificant(term, sum, digits); n++) {
      sum = sum.add(term, digits);
      term = term.multiply(fraction, digits).divide(BigDecimal.valueOf(n), digits);
    }
    return sum.pow(1 << halvings, digits).setScale(scale, RoundingMode.HALF_UP);
  }

  /// Takes square roots until the number is close to 1, where `2 atanh((x - 1) / (x + 1))` converges.
  private static BigDecimal ln(BigDecimal number, MathContext digits) {
    BigDecimal root = number;
    int roots = 0;
    for (; !isCloseToOne(root); roots++) {
      root = root.sqrt(digits);
    }
    BigDecimal power = root.subtract(BigDecimal.ONE).divide(root.add(BigDecimal.ONE), digits);
    BigDecimal square = power.multiply(power, digits);
    BigDecimal sum = power;
    for (int n = 3; isSignificant(power, sum, digits); n += 2) {
      power = power.multiply(square, digits);
      sum = sum.add(power.divide(BigDecimal.valueOf(n), digits), digits);
    }
    return sum.multiply(BigDecimal.TWO.pow(roots + 1), digits);
  }

  /// Estimates the power of ten of a number's natural logarithm.
  private static int magnitudeOfLn(BigDecimal number) {
    if (number.signum() <= 0) {
      throw TextValues.error(
          "2201E",
          "cannot take logarithm of " + (number.signum() == 0 ? "zero" : "a negative number"));
    }
    if (!isCloseToOne(number)) {
      // PostgreSQL estimates from the first two groups of four digits.
      BigDecimal leading = number.setScale(4 * (1 - Arithmetic.weight(number)), RoundingMode.DOWN);
      return (int) Math.log10(Math.abs(ln(leading, ESTIMATE).doubleValue()));
    }
    BigDecimal excess = number.subtract(BigDecimal.ONE);
    return excess.signum() == 0 ? 0 : magnitude(excess);
  }

  private static boolean isCloseToOne(BigDecimal number) {
    return number.subtract(BigDecimal.ONE).abs().compareTo(TENTH) <= 0;
  }

  private static boolean isSignificant(BigDecimal term, BigDecimal sum, MathContext digits) {
    return term.signum() != 0 && magnitude(sum) - magnitude(term) <= digits.getPrecision();
  }

  private static int magnitude(BigDecimal number) {
    return number.precision() - number.scale() - 1;
  }

  private static int scale(int resultMagnitude, int argumentScale) {
    return Math.clamp(
        Math.max(SIGNIFICANT_DIGITS_MIN - resultMagnitude, argumentScale), 0, SCALE_MAX);
  }
}
