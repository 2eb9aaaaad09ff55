package dev.verdigris.live.plan;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.Expression;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The whole numbers that a key may begin with, both ends included, for its row to be in a result.
/// A row outside is passed over without asking the database.
public record KeyRange(long first, long last) {
  public static final KeyRange ALL = new KeyRange(Long.MIN_VALUE, Long.MAX_VALUE);

  /// What comparisons with literals, which every row of the frame fulfils, say of a column.
  static KeyRange of(Expression column, Frame frame, EqualityAnalysis forms) {
    KeyRange range = ALL;
    if (!RoutingPredicates.isStored(column, frame)) {
      return range;
    }
    Function<Expression, @Nullable Long> value =
        literal -> RoutingPredicates.whole(literal, column, forms);
    for (Expression condition : frame.where()) {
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

  /// The least range that [may hold][#mayHold] all these keys, of which there is at least one.
  public static KeyRange around(Collection<List<SqlValue>> keys) {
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

  /// Outside of which a row leads none of these probes anywhere.
  public static KeyRange ofProbes(List<Probe> probes) {
    long first = Long.MAX_VALUE;
    long last = Long.MIN_VALUE;
    for (Probe probe : probes) {
      KeyRange range = probe instanceof Probe.Same(_, var own) ? own : ALL;
      first = Math.min(first, range.first);
      last = Math.max(last, range.last);
    }
    return new KeyRange(first, last);
  }

  /// Whether it [may hold][#mayHold] one of the keys that the other is [around][#around].
  public boolean mayHoldAnyOf(KeyRange keys) {
    return first <= keys.last && keys.first <= last;
  }

  /// Of a key that begins with anything but a whole number only SQLite can tell.
  public boolean mayHold(List<SqlValue> key) {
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
