package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.JsonValues;
import dev.verdigris.postgres.types.TextValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's ordering of the values that [TypedValues] describes.
final class ValueOrder {
  private ValueOrder() {}

  /// Compares two values of one type. NULL is the largest value.
  static int compare(@Nullable Object left, @Nullable Object right, SqlType type) {
    if (left == null || right == null) {
      return Boolean.compare(left == null, right == null);
    }
    if (type.is(Kind.JSONB)) {
      // An empty array at the top level sorts before every scalar.
      int empty = Boolean.compare(right.equals(List.of()), left.equals(List.of()));
      return empty != 0 ? empty : compareJson(left, right);
    }
    return switch (left) {
      case Long number -> number.compareTo((Long) right);
      case BigDecimal number -> number.compareTo((BigDecimal) right);
      case Double number -> Double.compare(number + 0.0, (Double) right + 0.0);
      case Boolean flag -> flag.compareTo((Boolean) right);
      case LocalDate date -> date.compareTo((LocalDate) right);
      case LocalDateTime timestamp -> timestamp.compareTo((LocalDateTime) right);
      case IntervalValue interval -> length(interval).compareTo(length((IntervalValue) right));
      case byte[] bytes -> Arrays.compareUnsigned(bytes, (byte[]) right);
      case List<?> elements -> compareArrays(elements, (List<?>) right, type);
      default -> compareText(left.toString(), right.toString());
    };
  }

  /// Compares by code point, which is the byte order of UTF-8.
  static int compareText(String left, String right) {
    int at = 0;
    while (at < left.length() && at < right.length()) {
      int one = left.codePointAt(at);
      int other = right.codePointAt(at);
      if (one != other) {
        return Integer.compare(one, other);
      }
      at += Character.charCount(one);
    }
    return Integer.compare(left.length(), right.length());
  }

  /// Returns microseconds, counting a month as 30 days.
  private static BigInteger length(IntervalValue interval) {
    return BigInteger.valueOf(30 * interval.months() + interval.days())
        .multiply(BigInteger.valueOf(IntervalValue.DAY_MICROS))
        .add(BigInteger.valueOf(interval.micros()));
  }

  private static int compareArrays(List<?> left, List<?> right, SqlType type) {
    SqlType element = type.is(Kind.ARRAY) ? type.requireElement() : type;
    for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
      int order = compare(left.get(i), right.get(i), element);
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(left.size(), right.size());
  }

  static int compareJson(Object left, Object right) {
    int order = Integer.compare(rank(left), rank(right));
    if (order != 0 || left == JsonValues.NULL) {
      return order;
    }
    if (!(left instanceof Map<?, ?> || left instanceof List<?>)) {
      return compare(left, right, SqlType.DYNAMIC);
    }
    List<?> one = children(left);
    List<?> other = children(right);
    order = Integer.compare(one.size(), other.size());
    for (int i = 0; order == 0 && i < one.size(); i++) {
      order = compareJson(one.get(i), other.get(i));
    }
    return order;
  }

  /// Returns the elements of an array, or the keys and values of an object in turn.
  private static List<?> children(Object container) {
    return container instanceof Map<?, ?> members
        ? members.entrySet().stream()
            .flatMap(member -> Stream.of(member.getKey(), member.getValue()))
            .toList()
        : (List<?>) container;
  }

  private static int rank(Object json) {
    return switch (json) {
      case String _ -> 1;
      case BigDecimal _ -> 2;
      case Boolean _ -> 3;
      case List<?> _ -> 4;
      case Map<?, ?> _ -> 5;
      default -> 0;
    };
  }

  /// Returns the collation for the text of a type. Invalid values sort last.
  static Comparator<String> collation(SqlType type) {
    return (left, right) -> {
      if (left.equals(right)) {
        return 0;
      }
      Object one = decodeOrNull(left, type);
      Object other = decodeOrNull(right, type);
      return one == null && other == null ? compareText(left, right) : compare(one, other, type);
    };
  }

  private static @Nullable Object decodeOrNull(String text, SqlType type) {
    try {
      return TypedValues.decode(TextValues.text(text), type);
    } catch (InvalidValueException _) {
      return null;
    }
  }
}
