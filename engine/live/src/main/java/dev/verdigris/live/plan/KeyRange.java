package dev.verdigris.live.plan;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.Expression;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The inclusive range of integers that the first key column must be in for a row to appear in a
/// result. Rows outside the range are skipped without a database query.
public record KeyRange(long first, long last) {
  public static final KeyRange ALL = new KeyRange(Long.MIN_VALUE, Long.MAX_VALUE);

  /// Derives a column's range from the comparisons with literals that every row of the block
  /// satisfies.
  static KeyRange of(Expression column, QueryBlock block, EqualityAnalysis equality) {
    KeyRange range = ALL;
    if (!RoutingPredicates.isTableColumn(column, block)) {
      return range;
    }
    Function<Expression, @Nullable Long> value =
        literal -> RoutingPredicates.integerLiteral(literal, column, equality);
    for (Expression condition : block.where()) {
      if (condition instanceof Expression.Between(var left, var not, var low, var high, _)
          && !not
          && left.equals(column)) {
        range = range.from(value.apply(low)).upTo(value.apply(high));
      } else if (condition instanceof Expression.Binary(var left, var operator, var right, _)
          && left.equals(column)) {
        range =
            switch (operator) {
              case GREATER, GREATER_OR_EQUAL -> range.from(value.apply(right));
              case LESS, LESS_OR_EQUAL -> range.upTo(value.apply(right));
              case EQUAL -> range.from(value.apply(right)).upTo(value.apply(right));
              default -> range;
            };
      }
    }
    return range;
  }

  /// Returns the smallest range that [may contain][#mayContain] all of these keys. There must be at
  /// least one key.
  public static KeyRange enclosing(Collection<List<SqlValue>> keys) {
    long first = Long.MAX_VALUE;
    long last = Long.MIN_VALUE;
    for (List<SqlValue> key : keys) {
      if (!(key.getFirst() instanceof SqlValue.Int(long number))) {
        return ALL;
      }
      first = Math.min(first, number);
      last = Math.max(last, number);
    }
    return new KeyRange(first, last);
  }

  /// Returns the range outside of which a row matches none of these probes.
  public static KeyRange ofProbes(List<Probe> probes) {
    long first = Long.MAX_VALUE;
    long last = Long.MIN_VALUE;
    for (Probe probe : probes) {
      KeyRange range = probe instanceof Probe.SameKey(_, var probeRange) ? probeRange : ALL;
      first = Math.min(first, range.first);
      last = Math.max(last, range.last);
    }
    return new KeyRange(first, last);
  }

  /// Returns whether this range overlaps a range that [#enclosing] returned.
  public boolean overlaps(KeyRange keys) {
    return first <= keys.last && keys.first <= last;
  }

  /// Returns whether the key may be in the range. This is always true if the key does not start
  /// with an integer, because only SQLite can compare it.
  public boolean mayContain(List<SqlValue> key) {
    return !(key.getFirst() instanceof SqlValue.Int(long number))
        || first <= number && number <= last;
  }

  private KeyRange from(@Nullable Long bound) {
    return bound == null ? this : new KeyRange(Math.max(first, bound), last);
  }

  private KeyRange upTo(@Nullable Long bound) {
    return bound == null ? this : new KeyRange(first, Math.min(last, bound));
  }
}
