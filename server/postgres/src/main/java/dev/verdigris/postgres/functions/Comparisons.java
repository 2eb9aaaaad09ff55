package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.postgres.types.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// The comparisons that SQLite cannot evaluate on the stored form, and the checks of queries.
final class Comparisons {
  /// The magnitude from which not every integer is a `double`.
  private static final double EXACT_INTEGER_END = 0x1p53;

  private Comparisons() {}

  static void addTo(FunctionTable table) {
    table.strict("$compare(any,any) int4", a -> Integer.signum(a.compare(0, 1)));
    table.strict("$nearest(numeric) any", a -> nearest(a.decimal(0)));
    table.nonStrict("greatest(element,element...) element", a -> extreme(a, 1));
    table.nonStrict("least(element,element...) element", a -> extreme(a, -1));
    table.nonStrict("$nullif(any,any) any", a -> a.compare(0, 1) == 0 ? null : a.nullable(0));
    table.nonStrict("$quantified(any,text,bool,any) bool", Comparisons::quantified);
    table.nonStrict("num_nulls(any...) int4", a -> Collections.frequency(a.values(), null));
    table.nonStrict(
        "num_nonnulls(any...) int4", a -> a.count() - Collections.frequency(a.values(), null));
    // Only SQLite accepts a negative limit, which means none.
    table.nonStrict("$limit(int8) int8", a -> a.nullable(0) == null ? -1L : a.get(0));
    table.nonStrict("$offset(int8) int8", Comparisons::offset);
  }

  /// Returns the integer or real that is closest to a number. It bounds an index scan.
  private static Value nearest(BigDecimal number) {
    double real = number.doubleValue();
    Value exact = TextValues.stored(number);
    if (!(exact instanceof Value.Text)) {
      return exact;
    }
    BigInteger integer = number.toBigInteger();
    return Math.abs(real) >= EXACT_INTEGER_END && integer.bitLength() < Long.SIZE
        ? new Value.Int(integer.longValue())
        : new Value.Real(real);
  }

  private static @Nullable Object extreme(Operands a, int sign) {
    Object best = null;
    for (Object value : a.values()) {
      if (value != null
          && (best == null || sign * ValueOrder.compare(value, best, a.result()) > 0)) {
        best = value;
      }
    }
    return best;
  }

  /// Evaluates `value operator ANY (array)`, or `ALL` if the third argument is false.
  private static @Nullable Boolean quantified(Operands a) {
    if (a.nullable(3) == null) {
      return null;
    }
    boolean isAny = a.bool(2);
    boolean isUnknown = false;
    for (Object element : a.list(3)) {
      Object value = a.nullable(0);
      if (value == null || element == null) {
        isUnknown = true;
      } else if (holds(value, a.text(1), element, a.type(0)) == isAny) {
        return isAny;
      }
    }
    return isUnknown ? null : !isAny;
  }

  private static boolean holds(Object left, String operator, Object right, SqlType type) {
    if (operator.contains("~")) {
      return Patterns.evaluate(left.toString(), operator, right.toString());
    }
    int order = ValueOrder.compare(left, right, type);
    return operator.contains(order < 0 ? "<" : order > 0 ? ">" : "=");
  }

  private static long offset(Operands a) {
    if (a.hasNull()) {
      return 0;
    }
    if (a.integer(0) < 0) {
      throw TextValues.error("2201X", "OFFSET must not be negative");
    }
    return a.integer(0);
  }
}
