package dev.verdigris.postgres.functions;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionResult;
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
import org.jspecify.annotations.Nullable;

/// PostgreSQL's array functions. Arrays are stored as JSON text.
final class ArrayFunctions {
  private ArrayFunctions() {}

  static void add(Registrar functions) {
    functions.strict(
        "pg_array_to_string", 2, 3, (arguments, result) -> result.setText(joined(arguments)));
    functions.nonStrict("pg_string_to_array", ArrayFunctions::split);
    functions.nonStrict(
        "pg_array_prepend",
        (arguments, result) -> {
          var all = new ArrayList<@Nullable Object>();
          all.add(Json.value(arguments, 0));
          all.addAll(arguments.isNull(1) ? List.of() : Json.array(arguments, 1));
          Json.putJson(all, result);
        });
    functions.nonStrict(
        "pg_array_cat",
        (arguments, result) -> {
          var all = new ArrayList<@Nullable Object>(concatOperand(arguments, 0));
          all.addAll(concatOperand(arguments, 1));
          Json.putJson(all, result);
        });
    functions.nonStrict(
        "pg_array_remove",
        (arguments, result) -> {
          if (arguments.isNull(0)) {
            return;
          }
          Object removed = Json.value(arguments, 1);
          var left = new ArrayList<@Nullable Object>(Json.array(arguments, 0));
          left.removeIf(element -> areEqual(element, removed));
          Json.putJson(left, result);
        });
    functions.nonStrict("pg_array_position", ArrayFunctions::position);
    functions.strict(
        "pg_overlaps",
        2,
        2,
        (arguments, result) -> {
          List<@Nullable Object> other = Json.array(arguments, 1);
          Registrar.put(
              result,
              Json.array(arguments, 0).stream()
                  .anyMatch(one -> other.stream().anyMatch(element -> areEqual(one, element))));
        });
    functions.nonStrict("pg_any", (arguments, result) -> quantified(arguments, result, true));
    functions.nonStrict("pg_all", (arguments, result) -> quantified(arguments, result, false));
    functions.strict(
        "pg_subscripts",
        2,
        2,
        (arguments, result) -> {
          var subscripts = new ArrayList<@Nullable Object>();
          for (int i = 0; i < Json.array(arguments, 0).size(); i++) {
            subscripts.add(i + arguments.longAt(1));
          }
          Json.putJson(subscripts, result);
        });
    functions.strict(
        "pg_expand_array",
        1,
        1,
        (arguments, result) -> {
          var members = new ArrayList<@Nullable Object>();
          for (Object element : Json.array(arguments, 0)) {
            var member = new LinkedHashMap<String, @Nullable Object>();
            member.put("x", element);
            member.put("n", members.size() + 1);
            members.add(member);
          }
          Json.putJson(members, result);
        });
  }

  /// Returns an operand of array concatenation, which may be an array or a single element.
  private static List<@Nullable Object> concatOperand(Arguments arguments, int index) {
    if (arguments.isNull(index)) {
      return List.of();
    }
    String text = Registrar.string(arguments, index);
    boolean array = text.startsWith("[") || text.startsWith("{");
    return array ? Json.array(text) : Collections.singletonList(Json.value(arguments, index));
  }

  private static String joined(Arguments arguments) {
    var joined = new StringJoiner(Registrar.string(arguments, 1));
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

  private static void split(Arguments arguments, FunctionResult result) {
    String text = arguments.textAt(0);
    if (text == null) {
      return;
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
    Json.putJson(parts, result);
  }

  private static void position(Arguments arguments, FunctionResult result) {
    if (arguments.isNull(0)) {
      return;
    }
    List<@Nullable Object> array = Json.array(arguments, 0);
    Object target = Json.value(arguments, 1);
    for (int i = 0; i < array.size(); i++) {
      if (areEqual(array.get(i), target)) {
        result.setLong(i + 1);
        return;
      }
    }
  }

  // Comparisons.

  /// Evaluates `x < ANY (array)` or `ALL`. The result is NULL if it depends on a NULL.
  private static void quantified(Arguments arguments, FunctionResult result, boolean any) {
    if (arguments.isNull(2)) {
      return;
    }
    Object left = Json.value(arguments, 0);
    String operator = Registrar.string(arguments, 1);
    boolean unknown = false;
    for (Object element : Json.array(arguments, 2)) {
      if (left == null || element == null) {
        unknown = true;
      } else if (evaluate(left, operator, element) == any) {
        Registrar.put(result, any);
        return;
      }
    }
    if (!unknown) {
      Registrar.put(result, !any);
    }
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
        text.add(element == null ? "NULL" : quoted(elementText(element)));
      }
    }
    return text.toString();
  }

  private static String quoted(String element) {
    boolean plain =
        !element.isEmpty()
            && !element.equalsIgnoreCase("null")
            && element
                .chars()
                .noneMatch(c -> "{},\"\\".indexOf(c) >= 0 || Character.isWhitespace(c));
    return plain ? element : '"' + element.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
