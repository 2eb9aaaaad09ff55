package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.Signature;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.TextValues;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The aggregates of the `postgres` dialect.
///
/// Sources: postgresql.org/docs/current/functions-aggregate.html.
final class Aggregates {
  /// The approximate size in characters of a string or array that an aggregate may build.
  private static final int RESULT_CHARS_MAX = 64 << 20;

  /// The size that is charged for each element of an array, in addition to its text.
  private static final int ELEMENT_CHARS = 16;

  /// A growing string has spare capacity, and is copied as UTF-16 and as UTF-8 for the result.
  static final int BYTES_PER_CHAR = 6;

  private Aggregates() {}

  static void addTo(FunctionTable table) {
    table.inSqlite(
        Signature.Form.AGGREGATE,
        """
        sum(int2) int8        sum
        sum(int4) int8        sum
        bool_and(bool) bool   min
        every(bool) bool      min
        bool_or(bool) bool    max
        """);
    for (String type : List.of("int2", "int4", "int8", "numeric")) {
      if (type.equals("int8") || type.equals("numeric")) {
        table.aggregate("sum(" + type + ") numeric", true, () -> new Decimals(sums -> sums.sum));
      }
      table.aggregate(
          "avg(" + type + ") numeric",
          true,
          () -> new Decimals(sums -> Arithmetic.divide(sums.sum, BigDecimal.valueOf(sums.count))));
    }
    for (String type : List.of("float4", "float8")) {
      fold(
          table,
          "sum(T) T".replace("T", type),
          (sum, row) -> {
            double exact = (Double) sum + row.real(0);
            return Arithmetic.checked(
                row.result().is(Kind.FLOAT4) ? (float) exact : exact,
                ((Double) sum).isInfinite() || Double.isInfinite(row.real(0)),
                true);
          });
      table.aggregate(
          "avg(" + type + ") float8", true, () -> new Floats(sums -> sums.sum / sums.count));
    }
    addVariances(table);
    fold(
        table, "sum(interval) interval", (sum, row) -> ((IntervalValue) sum).plus(row.interval(0)));
    table.aggregate("avg(interval) interval", true, IntervalAverage::new);
    fold(
        table,
        "$min(element) element",
        (best, row) -> ValueOrder.compare(best, row.get(0), row.type(0)) < 0 ? best : row.get(0));
    fold(
        table,
        "$max(element) element",
        (best, row) -> ValueOrder.compare(best, row.get(0), row.type(0)) > 0 ? best : row.get(0));
    for (String type : List.of("int2", "int4", "int8")) {
      fold(table, "bit_and(T) T".replace("T", type), (bits, row) -> (Long) bits & row.integer(0));
      fold(table, "bit_or(T) T".replace("T", type), (bits, row) -> (Long) bits | row.integer(0));
    }
    table.aggregate("$count(any) int8", true, Count::new);
    table.aggregate("$single(any) any", false, SingleRow::new);
    table.aggregate("string_agg(text,text) text", true, Concatenation::new);
    table.aggregate("array_agg(element) element[]", false, Elements::new);
    table.aggregate("array_agg(element[]) element[]", false, Elements::new);
  }

  private static void addVariances(FunctionTable table) {
    for (String name :
        List.of("variance", "var_samp", "var_pop", "stddev", "stddev_samp", "stddev_pop")) {
      int lost = name.endsWith("pop") ? 0 : 1; // degrees of freedom
      boolean isRoot = name.startsWith("stddev");
      for (String type : List.of("int2", "int4", "int8", "numeric")) {
        table.aggregate(
            name + '(' + type + ") numeric",
            true,
            () -> new Decimals(sums -> sums.variance(lost, isRoot)));
      }
      table.aggregate(
          name + "(float8) float8",
          true,
          () ->
              new Floats(sums -> {
                double variance = sums.deviations / (sums.count - lost);
                return sums.count <= lost ? null : isRoot ? Math.sqrt(variance) : variance;
              }));
    }
  }

  /// Adds an aggregate whose state starts as the first value and is also its result.
  private static void fold(
      FunctionTable table, String declaration, BiFunction<Object, Operands, Object> step) {
    table.aggregate(
        declaration,
        true,
        () ->
            new FunctionTable.Accumulator() {
              private @Nullable Object state;

              @Override
              public void add(Operands row) {
                state = state == null ? row.get(0) : step.apply(state, row);
              }

              @Override
              public @Nullable Object value() {
                return state;
              }
            });
  }

  static void requireSize(long chars, Operands row) {
    if (chars > RESULT_CHARS_MAX) {
      throw TextValues.error(
          "54000",
          "the result of "
              + row.spec().name()
              + " exceeds "
              + (RESULT_CHARS_MAX >> 20)
              + " MiB; aggregate fewer rows");
    }
  }

  private static final class Decimals implements FunctionTable.Accumulator {
    private final Function<Decimals, @Nullable BigDecimal> result;
    private long count;
    private BigDecimal sum = BigDecimal.ZERO;
    private BigDecimal squares = BigDecimal.ZERO;

    Decimals(Function<Decimals, @Nullable BigDecimal> result) {
      this.result = result;
    }

    @Override
    public void add(Operands row) {
      BigDecimal number =
          row.get(0) instanceof Long integer ? BigDecimal.valueOf(integer) : row.decimal(0);
      count++;
      sum = sum.add(number);
      squares = squares.add(number.multiply(number));
    }

    @Override
    public @Nullable Object value() {
      return count == 0 ? null : result.apply(this);
    }

    @Nullable BigDecimal variance(int lost, boolean isRoot) {
      if (count <= lost) {
        return null;
      }
      BigDecimal numerator =
          squares.multiply(BigDecimal.valueOf(count)).subtract(sum.multiply(sum));
      if (numerator.signum() <= 0) {
        return BigDecimal.ZERO;
      }
      BigDecimal variance =
          Arithmetic.divide(
              numerator, BigDecimal.valueOf(count).multiply(BigDecimal.valueOf(count - lost)));
      return isRoot ? Arithmetic.sqrt(variance, variance.scale()) : variance;
    }
  }

  /// Accumulates floats with the algorithm of Youngs and Cramer, as PostgreSQL does.
  private static final class Floats implements FunctionTable.Accumulator {
    private final Function<Floats, @Nullable Double> result;
    private double count;
    private double sum;
    private double deviations;

    Floats(Function<Floats, @Nullable Double> result) {
      this.result = result;
    }

    @Override
    public void add(Operands row) {
      double number = row.real(0);
      count++;
      sum =
          Arithmetic.checked(
              sum + number, Double.isInfinite(sum) || Double.isInfinite(number), true);
      double deviation = number * count - sum;
      deviations += count > 1 ? deviation * deviation / (count * (count - 1)) : deviation;
    }

    @Override
    public @Nullable Object value() {
      return count == 0 ? null : result.apply(this);
    }
  }

  private static final class IntervalAverage implements FunctionTable.Accumulator {
    private IntervalValue sum = new IntervalValue(0, 0, 0);
    private double count;

    @Override
    public void add(Operands row) {
      sum = sum.plus(row.interval(0));
      count++;
    }

    @Override
    public @Nullable Object value() {
      return count == 0 ? null : TemporalArithmetic.divide(sum, count);
    }
  }

  private static final class Count implements FunctionTable.Accumulator {
    private long count;

    @Override
    public void add(Operands row) {
      count++;
    }

    @Override
    public Object value() {
      return count;
    }
  }

  /// The value of a scalar subquery.
  private static final class SingleRow implements FunctionTable.Accumulator {
    private @Nullable Operands only;

    @Override
    public void add(Operands row) {
      if (only != null) {
        throw TextValues.error(
            "21000", "more than one row returned by a subquery used as an expression");
      }
      only = row;
    }

    @Override
    public @Nullable Object value() {
      return only == null ? null : only.nullable(0);
    }
  }

  private static final class Concatenation implements FunctionTable.Accumulator {
    private final StringBuilder text = new StringBuilder();
    private boolean hasRows;

    @Override
    public void add(Operands row) {
      text.append(hasRows && !row.hasNull() ? row.text(1) : "").append(row.text(0));
      requireSize(text.length(), row);
      hasRows = true;
    }

    @Override
    public @Nullable Object value() {
      return hasRows ? text.toString() : null;
    }

    @Override
    public long retainedBytes() {
      return (long) BYTES_PER_CHAR * text.length();
    }
  }

  private static final class Elements implements FunctionTable.Accumulator {
    private final List<@Nullable Object> elements = new ArrayList<>();
    private long chars;

    @Override
    public void add(Operands row) {
      elements.add(row.nullable(0));
      if (row.type(0).is(Kind.ARRAY)) {
        TypedArrays.requireRectangular(Arrays.asList(elements.getFirst(), elements.getLast()));
      }
      chars += size(row.nullable(0));
      requireSize(chars, row);
    }

    @Override
    public @Nullable Object value() {
      return elements.isEmpty() ? null : elements;
    }

    @Override
    public long retainedBytes() {
      return BYTES_PER_CHAR * chars;
    }

    private static long size(@Nullable Object value) {
      return ELEMENT_CHARS
          + switch (value) {
            case String text -> text.length();
            case byte[] bytes -> bytes.length;
            case List<?> list -> list.stream().mapToLong(Elements::size).sum();
            case Map<?, ?> object ->
                object.entrySet().stream()
                    .mapToLong(each -> size(each.getKey()) + size(each.getValue()))
                    .sum();
            case null, default -> 0;
          };
    }
  }
}
