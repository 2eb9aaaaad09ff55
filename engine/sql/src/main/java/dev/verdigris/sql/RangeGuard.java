package dev.verdigris.sql;

import dev.verdigris.sql.Expression.Literal;
import java.util.List;
import java.util.Locale;

/// Makes the expression of a generated `pg_int2` or `pg_int4` column fail if its value is outside
/// the range of that type. The guard is plain SQLite and part of the stored definition, so it
/// applies to all clients and to merges.
public final class RangeGuard {
  /// Fails with "integer overflow". SQLite allows `RAISE` only in triggers.
  private static final Expression OVERFLOW =
      new Expression.Call(Name.of("abs"), List.of(Literal.integer(Long.MIN_VALUE)));

  private RangeGuard() {}

  /// Returns the column with the guard that its type needs, in place of any previous one.
  public static ColumnDefinition applyTo(ColumnDefinition column) {
    List<Constraint> constraints =
        column.constraints().stream()
            .<Constraint>map(constraint ->
                constraint instanceof Constraint.Generated generated
                    ? guarded(generated, column.type())
                    : constraint)
            .toList();
    return new ColumnDefinition(column.name(), column.type(), constraints, column.span());
  }

  /// Returns a generated column without its guard, as the client defined it.
  public static Constraint.Generated removeFrom(Constraint.Generated generated) {
    if (generated.value() instanceof Expression.Case guard
        && guard.operand() == null
        && guard.whens().size() == 1
        && guard.whens().getFirst().result().sql().equals(OVERFLOW.sql())) {
      Expression value = guard.otherwise();
      if (value != null) {
        return new Constraint.Generated(value, generated.stored(), generated.span());
      }
    }
    return generated;
  }

  private static Constraint.Generated guarded(Constraint.Generated generated, String type) {
    Constraint.Generated plain = removeFrom(generated);
    return switch (type.toLowerCase(Locale.ROOT)) {
      case "pg_int2" -> guarded(plain, Short.MIN_VALUE, Short.MAX_VALUE);
      case "pg_int4" -> guarded(plain, Integer.MIN_VALUE, Integer.MAX_VALUE);
      default -> plain;
    };
  }

  private static Constraint.Generated guarded(Constraint.Generated plain, long min, long max) {
    var isOutOfRange =
        new Expression.Between(
            new Expression.Cast(plain.value(), "INTEGER", Span.SYNTHETIC),
            true,
            Literal.integer(min),
            Literal.integer(max),
            Span.SYNTHETIC);
    Expression guard = Expression.when(isOutOfRange, OVERFLOW, plain.value());
    return new Constraint.Generated(guard, plain.stored(), plain.span());
  }
}
