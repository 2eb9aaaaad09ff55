package dev.verdigris.script;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// Implements the operators. Integers have 64 bits, and an overflow is an error.
final class Operators {
  /// Floats whose relative difference is within this bound are equal, as in Rhai.
  private static final double EPSILON = Math.ulp(1.0);

  private Operators() {}

  /// Applies any binary operator except the short-circuiting `&&`, `||` and `??`.
  static Value binary(String operator, Value left, Value right, Position at) {
    return switch (operator) {
      case "==" -> new Value.Bool(isEqual(left, right));
      case "!=", "<", "<=", ">", ">=" -> new Value.Bool(holds(operator, left, right));
      case "in" -> new Value.Bool(isIn(left, right, at));
      case "!in" -> new Value.Bool(!isIn(left, right, at));
      case "+" -> sum(left, right, at);
      case "..", "..=" -> {
        if (left instanceof Value.Int(long from) && right instanceof Value.Int(long end)) {
          yield new Value.Range(
              from,
              operator.equals("..") ? end : checkedInteger(at, () -> Math.addExact(end, 1)),
              operator.equals("..="));
        }
        throw unsupportedOperands(operator, left, right, at);
      }
      default -> arithmetic(operator, left, right, at);
    };
  }

  private static boolean holds(String comparison, Value left, Value right) {
    if (hasFloat(left, right)) {
      double difference = relativeDifference(left, right);
      return switch (comparison) {
        case "<" -> difference < -EPSILON;
        case "<=" -> difference < EPSILON;
        case ">" -> difference > EPSILON;
        case ">=" -> difference > -EPSILON;
        default -> Math.abs(difference) > EPSILON;
      };
    }
    return switch (comparison) {
      case "<" -> isOrdered(left, right) && order(left, right) < 0;
      case "<=" -> isOrdered(left, right) && order(left, right) <= 0;
      case ">" -> isOrdered(left, right) && order(left, right) > 0;
      case ">=" -> isOrdered(left, right) && order(left, right) >= 0;
      default -> !isEqual(left, right);
    };
  }

  private static boolean hasFloat(Value left, Value right) {
    return isNumber(left)
        && isNumber(right)
        && (left instanceof Value.Real || right instanceof Value.Real);
  }

  /// Returns the difference relative to the larger number, or the absolute one if a number is zero.
  /// The result is NaN for an infinity, so that every comparison with it is false, as in Rhai.
  private static double relativeDifference(Value left, Value right) {
    double one = toDouble(left);
    double other = toDouble(right);
    return (one - other) / (one * other == 0 ? 1 : Math.max(Math.abs(one), Math.abs(other)));
  }

  /// Values of different types are unequal, with three exceptions: numbers are compared
  /// numerically, a character equals the same one-character string, and booleans equal SQLite's 1
  /// and 0.
  static boolean isEqual(Value left, Value right) {
    if (left instanceof Value.Array(var some) && right instanceof Value.Array(var others)) {
      return some.size() == others.size()
          && IntStream.range(0, some.size()).allMatch(i -> isEqual(some.get(i), others.get(i)));
    }
    if (left instanceof Value.ObjectMap(var some) && right instanceof Value.ObjectMap(var others)) {
      return some.keySet().equals(others.keySet())
          && isEqual(
              Value.Array.of(List.copyOf(some.values())),
              Value.Array.of(List.copyOf(others.values())));
    }
    if (hasFloat(left, right)) {
      return Math.abs(relativeDifference(left, right)) <= EPSILON;
    }
    if (left instanceof Value.Bool(boolean truth) && right instanceof Value.Int(long number)) {
      return number == (truth ? 1 : 0);
    }
    if (left instanceof Value.Int && right instanceof Value.Bool) {
      return isEqual(right, left);
    }
    return isOrdered(left, right) ? order(left, right) == 0 : left.equals(right);
  }

  private static boolean isOrdered(Value left, Value right) {
    return isNumber(left) && isNumber(right)
        || isText(left) && isText(right)
        || left instanceof Value.Bool && right instanceof Value.Bool;
  }

  /// Compares two values. `()` sorts first, and incomparable types are an error.
  static int compare(Value left, Value right, Position at) {
    if (left == Value.Unit.UNIT || right == Value.Unit.UNIT) {
      return Boolean.compare(left != Value.Unit.UNIT, right != Value.Unit.UNIT);
    }
    if (!isOrdered(left, right)) {
      throw new ScriptException(at, "cannot compare " + left.type() + " with " + right.type());
    }
    return order(left, right);
  }

  private static int order(Value left, Value right) {
    if (left instanceof Value.Int(long one) && right instanceof Value.Int(long other)) {
      return Long.compare(one, other);
    }
    if (isNumber(left)) {
      // Adding 0.0 makes -0.0 equal to 0.0.
      return Double.compare(toDouble(left) + 0.0, toDouble(right) + 0.0);
    }
    if (left instanceof Value.Bool(boolean one) && right instanceof Value.Bool(boolean other)) {
      return Boolean.compare(one, other);
    }
    return ValueFormat.plain(left).compareTo(ValueFormat.plain(right));
  }

  private static boolean isNumber(Value value) {
    return value instanceof Value.Int || value instanceof Value.Real;
  }

  private static boolean isText(Value value) {
    return value instanceof Value.Text || value instanceof Value.Char;
  }

  private static double toDouble(Value number) {
    return number instanceof Value.Int(long integer)
        ? integer
        : number instanceof Value.Real(double real, _) ? real : Double.NaN;
  }

  /// Converts a condition to a boolean. As in SQLite, 0 and NULL are false and other integers are
  /// true.
  static boolean toBoolean(Value value, Position at) {
    return switch (value) {
      case Value.Bool(boolean truth) -> truth;
      case Value.Int(long number) -> number != 0;
      case Value.Unit _ -> false;
      case Value other ->
          throw new ScriptException(at, "a condition must be a boolean, not " + other.type());
    };
  }

  private static boolean isIn(Value item, Value container, Position at) {
    return switch (container) {
      case Value.Array(var items) -> items.stream().anyMatch(one -> isEqual(one, item));
      case Value.Text(String text) when isText(item) -> text.contains(ValueFormat.plain(item));
      case Value.ObjectMap(var fields) when isText(item) ->
          fields.containsKey(ValueFormat.plain(item));
      case Value.Range(long from, long end, _) when item instanceof Value.Int(long number) ->
          number >= from && number < end;
      case Value _ -> throw unsupportedOperands("in", item, container, at);
    };
  }

  private static Value sum(Value left, Value right, Position at) {
    if (isText(left) || isText(right)) {
      return new Value.Text(ValueFormat.plain(left) + ValueFormat.plain(right));
    }
    if (left instanceof Value.Array(var items)) {
      var all = new ArrayList<Value>(items);
      all.addAll(right instanceof Value.Array(var more) ? more : List.of(right));
      return new Value.Array(all);
    }
    if (left instanceof Value.ObjectMap(var fields) && right instanceof Value.ObjectMap(var more)) {
      var all = new TreeMap<String, Value>(fields);
      all.putAll(more);
      return new Value.ObjectMap(all);
    }
    return arithmetic("+", left, right, at);
  }

  private static Value arithmetic(String operator, Value left, Value right, Position at) {
    if (left instanceof Value.Int(long one) && right instanceof Value.Int(long other)) {
      return new Value.Int(checkedInteger(at, () -> integers(operator, one, other, at)));
    }
    if (left instanceof Value.Bool(boolean one) && right instanceof Value.Bool(boolean other)) {
      return new Value.Bool(
          switch (operator) {
            case "&" -> one && other;
            case "|" -> one || other;
            case "^" -> one ^ other;
            default -> throw unsupportedOperands(operator, left, right, at);
          });
    }
    if (operator.equals("-") && isText(left) && isText(right)) {
      return new Value.Text(ValueFormat.plain(left).replace(ValueFormat.plain(right), ""));
    }
    if (!isNumber(left) || !isNumber(right)) {
      throw unsupportedOperands(operator, left, right, at);
    }
    double one = toDouble(left);
    double other = toDouble(right);
    return new Value.Real(
        switch (operator) {
          case "+" -> one + other;
          case "-" -> one - other;
          case "*" -> one * other;
          case "/" -> one / other;
          case "%" -> one % other;
          case "**" -> Math.pow(one, other);
          default -> throw unsupportedOperands(operator, left, right, at);
        });
  }

  private static long integers(String operator, long left, long right, Position at) {
    return switch (operator) {
      case "+" -> Math.addExact(left, right);
      case "-" -> Math.subtractExact(left, right);
      case "*" -> Math.multiplyExact(left, right);
      case "/" -> Math.divideExact(left, right);
      case "%" -> left % right;
      case "**" -> power(left, right);
      case "<<" -> right < 0 || right >= Long.SIZE ? 0 : left << right;
      case ">>" -> left >> Math.clamp(right, 0, Long.SIZE - 1);
      case "&" -> left & right;
      case "|" -> left | right;
      case "^" -> left ^ right;
      default -> throw unsupportedOperands(operator, new Value.Int(left), new Value.Int(right), at);
    };
  }

  private static long power(long base, long exponent) {
    if (exponent < 0) {
      throw new ArithmeticException("negative exponent");
    }
    long power = 1;
    long square = base;
    for (long rest = exponent; rest > 0; rest >>= 1) {
      if ((rest & 1) == 1) {
        power = Math.multiplyExact(power, square);
      }
      if (rest > 1) {
        square = Math.multiplyExact(square, square);
      }
    }
    return power;
  }

  static Value unary(String operator, Value operand, Position at) {
    return switch (operator) {
      case "!" -> new Value.Bool(!toBoolean(operand, at));
      case "-" ->
          binary("-", new Value.Int(0), operand, at) instanceof Value.Int integer
              ? integer
              : new Value.Real(-toDouble(operand));
      default -> binary("+", new Value.Int(0), operand, at);
    };
  }

  /// @throws ScriptException on 64-bit overflow or division by zero
  static long checkedInteger(Position at, LongSupplier computation) {
    try {
      return computation.getAsLong();
    } catch (ArithmeticException failure) {
      throw new ScriptException(at, "integer arithmetic failed: " + failure.getMessage());
    }
  }

  private static ScriptException unsupportedOperands(
      String operator, Value left, Value right, Position at) {
    return new ScriptException(
        at, "'" + operator + "' cannot be applied to " + left.type() + " and " + right.type());
  }
}
