package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.Signature;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.TextValues;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The array functions and series of the `postgres` dialect. Arrays always start at index 1.
///
/// Sources: postgresql.org/docs/current/functions-array.html.
final class TypedArrays {
  private TypedArrays() {}

  static void addTo(FunctionTable table) {
    table.nonStrict("$array(any...) any", TypedArrays::array);
    table.strict(
        "$element(element[],int4) element",
        a ->
            a.integer(1) >= 1 && a.integer(1) <= a.list(0).size()
                ? a.list(0).get((int) a.integer(1) - 1)
                : null);
    table.strict(
        "cardinality(element[]) int4",
        a -> dimensions(a).stream().reduce((x, y) -> x * y).orElse(0));
    table.strict(
        "array_ndims(element[]) int4", a -> dimensions(a).isEmpty() ? null : dimensions(a).size());
    table.strict("array_length(element[],int4) int4", TypedArrays::length);
    table.strict("array_upper(element[],int4) int4", TypedArrays::length);
    table.strict("array_lower(element[],int4) int4", a -> length(a) == null ? null : 1);
    for (String name : List.of("array_cat", "||")) {
      table.nonStrict(
          name + "(element[],element[]) element[]",
          a ->
              a.nullable(0) == null && a.nullable(1) == null ? null : joined(a.list(0), a.list(1)));
    }
    for (String name : List.of("array_append", "||")) {
      table.nonStrict(
          name + "(element[],element) element[]", a -> joined(a.list(0), a.values().subList(1, 2)));
    }
    for (String name : List.of("array_prepend", "||")) {
      table.nonStrict(
          name + "(element,element[]) element[]", a -> joined(a.values().subList(0, 1), a.list(1)));
    }
    table.nonStrict(
        "array_remove(element[],element) element[]",
        a ->
            a.nullable(0) == null
                ? null
                : a.list(0).stream().filter(each -> !isSought(a, each)).toList());
    table.nonStrict(
        "array_replace(element[],element,element) element[]",
        a ->
            a.nullable(0) == null
                ? null
                : a.list(0).stream()
                    .map(each -> isSought(a, each) ? a.nullable(2) : each)
                    .toList());
    table.nonStrict(
        "array_position(element[],element) int4",
        a -> positions(a).isEmpty() ? null : positions(a).getFirst());
    table.nonStrict(
        "array_positions(element[],element) int4[]",
        a -> a.nullable(0) == null ? null : positions(a));
    table.strict(
        "@>(element[],element[]) bool",
        a -> a.list(1).stream().allMatch(each -> contains(a, 0, each)));
    table.strict(
        "<@(element[],element[]) bool",
        a -> a.list(0).stream().allMatch(each -> contains(a, 1, each)));
    table.strict(
        "&&(element[],element[]) bool",
        a -> a.list(1).stream().anyMatch(each -> contains(a, 0, each)));
    table.strict("array_to_string(element[],text) text", TypedArrays::toText);
    table.nonStrict(
        "array_to_string(element[],text,text) text",
        a -> a.nullable(0) == null || a.nullable(1) == null ? null : toText(a));
    table.nonStrict("string_to_array(text,text) text[]", TypedArrays::split);
    table.nonStrict("string_to_array(text,text,text) text[]", TypedArrays::split);
    table.set("string_to_table(text,text) text[]", TypedArrays::split);
    table.set("unnest(element[]) element[]", a -> a.list(0));
    table.set(
        "generate_subscripts(element[],int4) int4[]",
        a -> IntStream.rangeClosed(1, Objects.requireNonNullElse(length(a), 0)).boxed().toList());
    table.inSqlite(
        Signature.Form.SET,
        """
        regexp_split_to_table(text,text) text[]      pg_regexp_split
        regexp_split_to_table(text,text,text) text[] pg_regexp_split
        """);
    for (String type : List.of("int4", "int8", "numeric")) {
      table.set("generate_series(T,T) T[]".replace("T", type), TypedArrays::numbers);
      table.set("generate_series(T,T,T) T[]".replace("T", type), TypedArrays::numbers);
    }
  }

  private static List<@Nullable Object> array(Operands a) {
    if (a.count() > 0 && a.type(0).is(Kind.ARRAY)) {
      requireRectangular(a.values());
    }
    return a.values();
  }

  /// Checks the rows of a multidimensional array.
  static void requireRectangular(List<?> rows) {
    for (Object row : rows) {
      if (!(row instanceof List<?> list)
          || list.isEmpty()
          || list.size() != ((List<?>) rows.getFirst()).size()) {
        throw TextValues.error(
            "2202E",
            "multidimensional arrays must have array expressions with matching dimensions");
      }
    }
  }

  private static List<Integer> dimensions(Operands a) {
    var sizes = new ArrayList<Integer>();
    Object level = a.get(0);
    while (level instanceof List<?> list && !list.isEmpty()) {
      sizes.add(list.size());
      level = a.type(0).requireElement().is(Kind.JSONB) ? null : list.getFirst();
    }
    return sizes;
  }

  private static @Nullable Integer length(Operands a) {
    List<Integer> sizes = dimensions(a);
    return a.integer(1) >= 1 && a.integer(1) <= sizes.size()
        ? sizes.get((int) a.integer(1) - 1)
        : null;
  }

  private static List<@Nullable Object> joined(List<?> first, List<?> second) {
    var all = new ArrayList<@Nullable Object>(first);
    all.addAll(second);
    return all;
  }

  private static boolean isSought(Operands a, @Nullable Object element) {
    return ValueOrder.compare(element, a.nullable(1), a.type(1)) == 0;
  }

  private static List<Integer> positions(Operands a) {
    List<?> elements = a.list(0);
    return IntStream.rangeClosed(1, elements.size())
        .filter(i -> isSought(a, elements.get(i - 1)))
        .boxed()
        .toList();
  }

  private static boolean contains(Operands a, int array, @Nullable Object value) {
    SqlType type = a.type(array).requireElement();
    return value != null
        && a.list(array).stream().anyMatch(each -> ValueOrder.compare(each, value, type) == 0);
  }

  private static String toText(Operands a) {
    String ifNull = a.count() > 2 ? a.output(2) : null;
    var text = new StringJoiner(a.text(1));
    for (Object element : a.list(0)) {
      String part =
          element == null
              ? ifNull
              : TypedValues.output(element, a.type(0).requireElement(), a.zone());
      if (part != null) {
        text.add(part);
        StringFunctions.requireSize(text.length());
      }
    }
    return text.toString();
  }

  private static @Nullable List<@Nullable Object> split(Operands a) {
    String text = a.output(0);
    if (text == null) {
      return null;
    }
    String separator = a.output(1);
    List<String> parts =
        text.isEmpty()
            ? List.of()
            : separator == null
                ? text.codePoints().mapToObj(Character::toString).toList()
                : separator.isEmpty()
                    ? List.of(text)
                    : List.of(text.split(Pattern.quote(separator), -1));
    var elements = new ArrayList<@Nullable Object>();
    parts.forEach(part -> elements.add(a.count() > 2 && part.equals(a.nullable(2)) ? null : part));
    return elements;
  }

  private static List<Object> numbers(Operands a) {
    if (a.get(0) instanceof Long) {
      long step = a.count() > 2 ? a.integer(2) : 1;
      return series(a, Long.signum(step), value -> Math.addExact((Long) value, step));
    }
    BigDecimal step = a.count() > 2 ? a.decimal(2) : BigDecimal.ONE;
    return series(a, step.signum(), value -> ((BigDecimal) value).add(step));
  }

  /// Returns the values from the first argument to the second.
  ///
  /// @param direction the sign of the step
  static List<Object> series(Operands a, int direction, UnaryOperator<Object> next) {
    if (direction == 0) {
      throw TextValues.error("22023", "step size cannot equal zero");
    }
    var values = new ArrayList<Object>();
    for (Object value = a.get(0);
        Integer.signum(direction) * ValueOrder.compare(value, a.get(1), a.type(0)) <= 0;
        value = next.apply(value)) {
      if (values.size() == Series.VALUES_MAX) {
        throw TextValues.error(
            "0A000",
            "this series has more than "
                + Series.VALUES_MAX
                + " values; generate integers in FROM and compute the values from them");
      }
      values.add(value);
    }
    return values;
  }
}
