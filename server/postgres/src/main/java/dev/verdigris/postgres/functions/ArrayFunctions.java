package dev.verdigris.postgres.functions;

import static dev.verdigris.postgres.functions.Registrar.string;

import dev.verdigris.postgres.types.ArrayLiteral;
import dev.verdigris.sqlite.Arguments;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's array functions. Arrays are stored as JSON text.
final class ArrayFunctions {
  private ArrayFunctions() {}

  static void add(Registrar functions) {
    functions.strict("pg_array_to_string", 2, 3, ArrayFunctions::joined);
    functions.nonStrict("pg_string_to_array", ArrayFunctions::split);
    functions.nonStrict(
        "pg_array_prepend",
        a ->
            concat(
                Collections.singletonList(Json.value(a, 0)),
                a.isNull(1) ? List.of() : Json.array(a, 1)));
    functions.nonStrict("pg_array_cat", a -> concat(concatOperand(a, 0), concatOperand(a, 1)));
    functions.nonStrict("pg_array_remove", a -> a.isNull(0) ? null : without(a));
    functions.nonStrict("pg_array_position", a -> a.isNull(0) ? null : position(a));
    functions.strict("pg_overlaps", 2, a -> overlap(Json.array(a, 0), Json.array(a, 1)));
    functions.nonStrict("pg_any", a -> quantified(a, true));
    functions.nonStrict("pg_all", a -> quantified(a, false));
    functions.strict("pg_subscripts", 2, a -> subscripts(a.longAt(1), Json.array(a, 0).size()));
    functions.strict("pg_expand_array", 1, a -> numbered(Json.array(a, 0)));
  }

  private static String concat(
      List<? extends @Nullable Object> left, List<? extends @Nullable Object> right) {
    var all = new ArrayList<@Nullable Object>(left);
    all.addAll(right);
    return Json.text(all);
  }

  private static String without(Arguments arguments) {
    Object removed = Json.value(arguments, 1);
    return Json.text(
        Json.array(arguments, 0).stream().filter(each -> !areEqual(each, removed)).toList());
  }

  private static boolean overlap(List<@Nullable Object> left, List<@Nullable Object> right) {
    return left.stream().anyMatch(one -> right.stream().anyMatch(other -> areEqual(one, other)));
  }

  private static String subscripts(long first, int count) {
    return Json.text(LongStream.range(0, count).mapToObj(i -> first + i).toList());
  }

  private static String numbered(List<@Nullable Object> elements) {
    var members = new ArrayList<@Nullable Object>();
    for (Object element : elements) {
      var member = new LinkedHashMap<String, @Nullable Object>();
      member.put("x", element);
      member.put("n", members.size() + 1);
      members.add(member);
    }
    return Json.text(members);
  }

  /// Returns an operand of array concatenation, which may be an array or a single element.
  private static List<@Nullable Object> concatOperand(Arguments arguments, int index) {
    if (arguments.isNull(index)) {
      return List.of();
    }
    String text = string(arguments, index);
    boolean array = text.startsWith("[") || text.startsWith("{");
    return array ? Json.array(text) : Collections.singletonList(Json.value(arguments, index));
  }

  private static String joined(Arguments arguments) {
    var joined = new StringJoiner(string(arguments, 1));
    String nullString = arguments.count() > 2 ? arguments.textAt(2) : null;
    for (Object element : Json.array(arguments, 0)) {
      if (element != null || nullString != null) {
        joined.add(element == null ? nullString : elementText(element));
        StringFunctions.requireSize(joined.length(), arguments);
      }
    }
    return joined.toString();
  }

  private static String elementText(Object element) {
    return element instanceof Boolean flag
        ? flag ? "t" : "f"
        : element instanceof String text ? text : Json.text(element);
  }

  private static @Nullable String split(Arguments arguments) {
    String text = arguments.textAt(0);
    if (text == null) {
      return null;
    }
    String separator = arguments.textAt(1);
    String nullString = arguments.count() > 2 ? arguments.textAt(2) : null;
    var parts = new ArrayList<@Nullable Object>();
    if (separator == null) {
      text.codePoints().forEach(c -> parts.add(Character.toString(c)));
    } else if (!text.isEmpty()) {
      int at = 0;
      int end = separator.isEmpty() ? -1 : text.indexOf(separator);
      while (end >= 0) {
        parts.add(text.substring(at, end));
        at = end + separator.length();
        end = text.indexOf(separator, at);
      }
      parts.add(text.substring(at));
    }
    parts.replaceAll(part -> Objects.equals(part, nullString) ? null : part);
    return Json.text(parts);
  }

  private static @Nullable Integer position(Arguments arguments) {
    List<@Nullable Object> array = Json.array(arguments, 0);
    Object target = Json.value(arguments, 1);
    for (int i = 0; i < array.size(); i++) {
      if (areEqual(array.get(i), target)) {
        return i + 1;
      }
    }
    return null;
  }

  // Comparisons.

  /// Evaluates `x < ANY (array)` or `ALL`. The result is NULL if it depends on a NULL.
  private static @Nullable Boolean quantified(Arguments arguments, boolean any) {
    if (arguments.isNull(2)) {
      return null;
    }
    Object left = Json.value(arguments, 0);
    String operator = string(arguments, 1);
    boolean unknown = false;
    for (Object element : Json.array(arguments, 2)) {
      if (left == null || element == null) {
        unknown = true;
      } else if (evaluate(left, operator, element) == any) {
        return any;
      }
    }
    return unknown ? null : !any;
  }

  private static boolean evaluate(Object left, String operator, Object right) {
    if (operator.contains("~")) {
      return Patterns.evaluate(left.toString(), operator, right.toString());
    }
    IntPredicate test =
        switch (operator) {
          case "=" -> order -> order == 0;
          case "<>" -> order -> order != 0;
          case "<" -> order -> order < 0;
          case "<=" -> order -> order <= 0;
          case ">" -> order -> order > 0;
          case ">=" -> order -> order >= 0;
          default ->
              throw new IllegalArgumentException(
                  "the operator " + operator + " is not supported with ANY or ALL");
        };
    return test.test(compare(left, right));
  }

  /// Compares two values. Numbers sort before strings, as in SQLite.
  static int compare(Object left, Object right) {
    BigDecimal one = number(left);
    BigDecimal other = number(right);
    if (one != null && other != null) {
      return one.compareTo(other);
    }
    return one != null ? -1 : other != null ? 1 : left.toString().compareTo(right.toString());
  }

  private static @Nullable BigDecimal number(Object value) {
    return switch (value) {
      case Boolean flag -> flag ? BigDecimal.ONE : BigDecimal.ZERO;
      case BigInteger number -> new BigDecimal(number);
      case Number number when Double.isFinite(number.doubleValue()) ->
          new BigDecimal(number.toString());
      default -> null;
    };
  }

  static boolean areEqual(@Nullable Object one, @Nullable Object other) {
    if (one == null || other == null) {
      return one == other;
    }
    boolean scalars = !(one instanceof List || one instanceof Map);
    return scalars ? compare(one, other) == 0 : one.equals(other);
  }

  /// Formats an array as a PostgreSQL literal: `{1,"a b",NULL}`.
  static String literal(List<? extends @Nullable Object> array) {
    var text = new StringJoiner(",", "{", "}");
    for (Object element : array) {
      if (element instanceof List<?> inner) {
        text.add(literal(inner));
      } else {
        text.add(element == null ? "NULL" : ArrayLiteral.quoted(elementText(element)));
      }
    }
    return text.toString();
  }
}
