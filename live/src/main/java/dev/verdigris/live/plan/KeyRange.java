package dev.verdigris.live.plan;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.Expression;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The whole numbers that a key may begin with, both ends included, for its row to be in a result.
/// A row outside is passed over without asking the database.
public record KeyRange(long first, long last) {
    public static final KeyRange ALL = new KeyRange(Long.MIN_VALUE, Long.MAX_VALUE);

    /// What comparisons with literals, which every row of the frame fulfils, say of a column.
    static KeyRange of(Expression column, Frame frame, Forms forms) {
        KeyRange range = ALL;
        if (!Routes.isStored(column, frame)) {
            return range;
        }
        Function<Expression, @Nullable SqlValue> value =
                literal -> Routes.exact(literal, column, forms);
        for (Expression condition : frame.where()) {
            if (condition instanceof Expression.Between(var left, var not, var low, var high, _)
                    && !not && left.equals(column)) {
                range = range.from(value.apply(low)).upTo(value.apply(high));
            } else if (condition instanceof Expression.Binary(var left, var operator, var right, _)
                    && left.equals(column)) {
                range = switch (operator) {
                    case GREATER, GREATER_OR_EQUAL -> range.from(value.apply(right));
                    case LESS, LESS_OR_EQUAL -> range.upTo(value.apply(right));
                    default -> range;
                };
            }
        }
        return range;
    }

    /// Of a key that begins with anything but a whole number only SQLite can tell.
    public boolean mayHold(List<SqlValue> key) {
        return !(key.getFirst() instanceof SqlValue.Int(long number))
                || first <= number && number <= last;
    }

    private KeyRange from(@Nullable SqlValue bound) {
        return bound instanceof SqlValue.Int(long number)
                ? new KeyRange(Math.max(first, number), last) : this;
    }

    private KeyRange upTo(@Nullable SqlValue bound) {
        return bound instanceof SqlValue.Int(long number)
                ? new KeyRange(first, Math.min(last, number)) : this;
    }
}
