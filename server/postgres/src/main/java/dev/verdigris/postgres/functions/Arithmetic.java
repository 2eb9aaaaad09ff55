package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.TextValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/// The operators and functions of integers, `numeric` and floats.
///
/// Sources: postgresql.org/docs/current/functions-math.html; `select_div_scale` in PostgreSQL's
/// `numeric.c` for the scale of a quotient.
final class Arithmetic {
  private static final String INTEGERS = "int2 int4 int8";
  private static final String FLOATS = "float4 float8";

  /// The significant digits that an inexact `numeric` result has at least.
  private static final int SIGNIFICANT_DIGITS_MIN = 16;

  private static final int RESULT_SCALE_MAX = 1_000;
  private static final int ROUNDING_SCALE_MAX = 2_000;
  private static final int PRODUCT_SCALE_MAX = 16_383;
  private static final int POWER_DIGITS_MAX = 100_000;

  /// PostgreSQL derives scales from digits in base 10,000.
  private static final int GROUP_DIGITS = 4;

  private Arithmetic() {}

  static void addTo(FunctionTable table) {
    addIntegers(table);
    addDecimals(table);
    addFloats(table);
  }

  private static void addIntegers(FunctionTable table) {
    table.forTypes(INTEGERS, "+(T,T) T", a -> Math.addExact(a.integer(0), a.integer(1)));
    table.forTypes(INTEGERS, "-(T,T) T", a -> Math.subtractExact(a.integer(0), a.integer(1)));
    table.forTypes(INTEGERS, "*(T,T) T", a -> Math.multiplyExact(a.integer(0), a.integer(1)));
    table.forTypes(
        INTEGERS, "/(T,T) T", a -> Math.divideExact(a.integer(0), divisor(a.integer(1))));
    for (String name : List.of("%", "mod")) {
      table.forTypes(INTEGERS, name + "(T,T) T", a -> a.integer(0) % divisor(a.integer(1)));
      table.strict(name + "(numeric,numeric) numeric", a -> remainder(a.decimal(0), a.decimal(1)));
    }
    table.forTypes(INTEGERS, "-(T) T", a -> Math.negateExact(a.integer(0)));
    table.forTypes(INTEGERS + " numeric " + FLOATS, "+(T) T", a -> a.get(0));
    table.forTypes(INTEGERS, "abs(T) T", a -> Math.absExact(a.integer(0)));
    table.forTypes(INTEGERS, "&(T,T) T", a -> a.integer(0) & a.integer(1));
    table.forTypes(INTEGERS, "|(T,T) T", a -> a.integer(0) | a.integer(1));
    table.forTypes(INTEGERS, "~(T) T", a -> ~a.integer(0));
    table.strict(
        "<<(int2,int4) int2", a -> (long) (short) ((int) a.integer(0) << (int) a.integer(1)));
    table.strict("<<(int4,int4) int4", a -> (int) a.integer(0) << (int) a.integer(1));
    table.strict("<<(int8,int4) int8", a -> a.integer(0) << (int) a.integer(1));
    table.forTypes("int2 int4", ">>(T,int4) T", a -> (int) a.integer(0) >> (int) a.integer(1));
    table.strict(">>(int8,int4) int8", a -> a.integer(0) >> (int) a.integer(1));
    table.forTypes(
        "int4 int8",
        "gcd(T,T) T",
        a ->
            BigInteger.valueOf(a.integer(0))
                .gcd(BigInteger.valueOf(a.integer(1)))
                .longValueExact());
  }

  private static void addDecimals(FunctionTable table) {
    table.strict("+(numeric,numeric) numeric", a -> a.decimal(0).add(a.decimal(1)));
    table.strict("-(numeric,numeric) numeric", a -> a.decimal(0).subtract(a.decimal(1)));
    table.strict("*(numeric,numeric) numeric", a -> multiply(a.decimal(0), a.decimal(1)));
    table.strict("/(numeric,numeric) numeric", a -> divide(a.decimal(0), a.decimal(1)));
    table.strict(
        "div(numeric,numeric) numeric",
        a -> a.decimal(0).divide(divisor(a.decimal(1)), 0, RoundingMode.DOWN));
    table.strict("-(numeric) numeric", a -> a.decimal(0).negate());
    table.strict("abs(numeric) numeric", a -> a.decimal(0).abs());
    table.strict("sign(numeric) numeric", a -> BigDecimal.valueOf(a.decimal(0).signum()));
    table.strict("round(numeric) numeric", a -> round(a.decimal(0), 0, RoundingMode.HALF_UP));
    table.strict(
        "round(numeric,int4) numeric",
        a -> round(a.decimal(0), a.integer(1), RoundingMode.HALF_UP));
    table.strict("trunc(numeric) numeric", a -> round(a.decimal(0), 0, RoundingMode.DOWN));
    table.strict(
        "trunc(numeric,int4) numeric", a -> round(a.decimal(0), a.integer(1), RoundingMode.DOWN));
    table.strict("floor(numeric) numeric", a -> round(a.decimal(0), 0, RoundingMode.FLOOR));
    for (String name : List.of("ceil", "ceiling")) {
      table.strict(name + "(numeric) numeric", a -> round(a.decimal(0), 0, RoundingMode.CEILING));
      function(table, name, Math::ceil);
    }
    table.strict("scale(numeric) int4", a -> a.decimal(0).scale());
    table.strict("trim_scale(numeric) numeric", a -> trimmed(a.decimal(0)));
    table.strict(
        "sqrt(numeric) numeric",
        a ->
            sqrt(
                a.decimal(0),
                Math.max(
                    a.decimal(0).scale(), SIGNIFICANT_DIGITS_MIN - 2 * weight(a.decimal(0)) - 1)));
    for (String name : List.of("^", "power", "pow")) {
      table.strict(name + "(numeric,numeric) numeric", a -> power(a.decimal(0), a.decimal(1)));
      table.strict(name + "(float8,float8) float8", a -> power(a.real(0), a.real(1)));
    }
    Logarithms.addTo(table);
  }

  private static void addFloats(FunctionTable table) {
    table.forTypes(FLOATS, "+(T,T) T", a -> result(a, a.real(0) + a.real(1), true));
    table.forTypes(FLOATS, "-(T,T) T", a -> result(a, a.real(0) - a.real(1), true));
    table.forTypes(
        FLOATS,
        "*(T,T) T",
        a -> result(a, a.real(0) * a.real(1), a.real(0) == 0 || a.real(1) == 0));
    table.forTypes(
        FLOATS,
        "/(T,T) T",
        a -> {
          if (a.real(1) == 0 && !Double.isNaN(a.real(0))) {
            throw divisionByZero();
          }
          return result(a, a.real(0) / a.real(1), a.real(0) == 0 || Double.isInfinite(a.real(1)));
        });
    table.forTypes(FLOATS, "-(T) T", a -> -a.real(0));
    table.forTypes(FLOATS, "abs(T) T", a -> Math.abs(a.real(0)));
    function(table, "round", Math::rint);
    function(table, "floor", Math::floor);
    function(table, "trunc", x -> x < 0 ? Math.ceil(x) : Math.floor(x));
    function(table, "sign", x -> x > 0 ? 1 : x < 0 ? -1 : 0);
    function(
        table,
        "sqrt",
        x ->
            Math.sqrt(
                require(x, !(x < 0), "2201F", "cannot take square root of a negative number")));
    function(table, "cbrt", Math::cbrt);
    function(table, "exp", x -> checked(Math.exp(x), Double.isInfinite(x), Double.isInfinite(x)));
    function(table, "ln", x -> Math.log(logarithmOperand(x)));
    function(table, "log", x -> Math.log10(logarithmOperand(x)));
    function(table, "log10", x -> Math.log10(logarithmOperand(x)));
    function(table, "degrees", x -> x / (Math.PI / 180));
    function(table, "radians", x -> x * (Math.PI / 180));
    function(table, "sin", x -> Math.sin(inRange(x, Double.MAX_VALUE)));
    function(table, "cos", x -> Math.cos(inRange(x, Double.MAX_VALUE)));
    function(table, "tan", x -> Math.tan(inRange(x, Double.MAX_VALUE)));
    function(table, "asin", x -> Math.asin(inRange(x, 1)));
    function(table, "acos", x -> Math.acos(inRange(x, 1)));
    function(table, "atan", Math::atan);
    table.strict("atan2(float8,float8) float8", a -> Math.atan2(a.real(0), a.real(1)));
    table.strict("pi() float8", _ -> Math.PI);
    // The argument is SQLite's random(), which makes the call non-deterministic.
    table.strict("$fraction(any) float8", a -> (a.integer(0) >>> 11) * 0x1p-53);
  }

  private static void function(FunctionTable table, String name, DoubleUnaryOperator function) {
    table.strict(name + "(float8) float8", a -> function.applyAsDouble(a.real(0)));
  }

  private static double inRange(double x, double max) {
    return require(x, !(Math.abs(x) > max), "22003", "input is out of range");
  }

  private static double logarithmOperand(double x) {
    return require(x, !(x <= 0), "2201E", "cannot take logarithm of zero or a negative number");
  }

  private static double require(double x, boolean isValid, String sqlState, String message) {
    if (!isValid) {
      throw TextValues.error(sqlState, message);
    }
    return x;
  }

  private static double result(Operands a, double exact, boolean mayBeZero) {
    return checked(
        a.result().is(Kind.FLOAT4) ? (float) exact : exact,
        Double.isInfinite(a.real(0)) || Double.isInfinite(a.real(1)),
        mayBeZero);
  }

  /// Rejects a result that is infinite or zero only because of the limits of its type.
  static double checked(double result, boolean mayBeInfinite, boolean mayBeZero) {
    require(
        result,
        mayBeInfinite || !Double.isInfinite(result),
        "22003",
        "value out of range: overflow");
    return require(result, mayBeZero || result != 0, "22003", "value out of range: underflow");
  }

  private static double power(double base, double exponent) {
    requireDefinedPower(base == 0 && exponent < 0, base < 0 && Math.floor(exponent) < exponent);
    boolean isInfinite = Double.isInfinite(base) || Double.isInfinite(exponent);
    return base == 1 ? 1 : checked(Math.pow(base, exponent), isInfinite, isInfinite || base == 0);
  }

  private static void requireDefinedPower(boolean dividesByZero, boolean isComplex) {
    require(0, !dividesByZero, "2201F", "zero raised to a negative power is undefined");
    require(
        0,
        !isComplex,
        "2201F",
        "a negative number raised to a non-integer power yields a complex result");
  }

  private static BigDecimal power(BigDecimal base, BigDecimal exponent) {
    boolean isFractional = trimmed(exponent).scale() > 0;
    requireDefinedPower(
        base.signum() == 0 && exponent.signum() < 0, base.signum() < 0 && isFractional);
    if (isFractional) {
      return Logarithms.power(base, exponent);
    }
    if (exponent.abs().doubleValue() * (base.precision() + base.scale()) > POWER_DIGITS_MAX) {
      throw inexact("power(numeric,numeric) with a large exponent");
    }
    int scale = Math.clamp(base.scale(), SIGNIFICANT_DIGITS_MIN, RESULT_SCALE_MAX);
    BigDecimal power = base.pow(Math.abs(exponent.intValue()));
    return exponent.signum() < 0
        ? BigDecimal.ONE.divide(power, scale, RoundingMode.HALF_UP)
        : power.setScale(scale, RoundingMode.HALF_UP);
  }

  private static InvalidValueException inexact(String function) {
    return TextValues.error(
        "0A000", function + " is not supported; cast the arguments to double precision");
  }

  static BigDecimal sqrt(BigDecimal number, int wantedScale) {
    require(0, number.signum() >= 0, "2201F", "cannot take square root of a negative number");
    int scale = Math.clamp(wantedScale, 0, RESULT_SCALE_MAX);
    BigInteger root = number.movePointRight(2 * (scale + 1)).toBigInteger().sqrt();
    return new BigDecimal(root, scale + 1).setScale(scale, RoundingMode.HALF_UP);
  }

  private static BigDecimal multiply(BigDecimal left, BigDecimal right) {
    BigDecimal product = left.multiply(right);
    return product.setScale(Math.min(product.scale(), PRODUCT_SCALE_MAX), RoundingMode.HALF_UP);
  }

  static BigDecimal divide(BigDecimal dividend, BigDecimal by) {
    int weight = weight(dividend) - weight(by) - (firstGroup(dividend) <= firstGroup(by) ? 1 : 0);
    int scale =
        Math.max(
            SIGNIFICANT_DIGITS_MIN - GROUP_DIGITS * weight, Math.max(dividend.scale(), by.scale()));
    return dividend.divide(
        divisor(by), Math.clamp(scale, 0, RESULT_SCALE_MAX), RoundingMode.HALF_UP);
  }

  /// Returns the position of the first digit in base 10,000.
  static int weight(BigDecimal number) {
    return number.signum() == 0
        ? 0
        : Math.floorDiv(number.precision() - number.scale() - 1, GROUP_DIGITS);
  }

  private static int firstGroup(BigDecimal number) {
    return number.abs().movePointLeft(GROUP_DIGITS * weight(number)).intValue();
  }

  private static BigDecimal remainder(BigDecimal dividend, BigDecimal by) {
    return dividend.subtract(dividend.divide(divisor(by), 0, RoundingMode.DOWN).multiply(by));
  }

  /// Rounds to a scale, which may be negative. The scale of the result never is.
  static BigDecimal round(BigDecimal number, long scale, RoundingMode mode) {
    BigDecimal rounded =
        number.setScale(Math.clamp(scale, -ROUNDING_SCALE_MAX, ROUNDING_SCALE_MAX), mode);
    return scale < 0 ? rounded.setScale(0) : rounded;
  }

  /// Removes the trailing zeros of the fraction.
  static BigDecimal trimmed(BigDecimal number) {
    BigDecimal stripped = number.stripTrailingZeros();
    return stripped.scale() < 0 ? stripped.setScale(0) : stripped;
  }

  private static long divisor(long number) {
    if (number == 0) {
      throw divisionByZero();
    }
    return number;
  }

  private static BigDecimal divisor(BigDecimal number) {
    divisor(number.signum());
    return number;
  }

  static InvalidValueException divisionByZero() {
    return TextValues.error("22012", "division by zero");
  }
}
