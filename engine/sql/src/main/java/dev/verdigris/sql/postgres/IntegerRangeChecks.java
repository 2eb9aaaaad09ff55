package dev.verdigris.sql.postgres;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Binary;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.RangeGuard;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.postgres.SqlType.Kind;
import java.util.ArrayList;
import java.util.List;

/// Builds the checks that fail if `smallint` or `integer` arithmetic in a stored definition
/// overflows. SQLite computes with 64 bits.
final class IntegerRangeChecks {

  /// The width of any other value than a `smallint` or an `integer`.
  private static final int WIDE = Long.SIZE;

  private final CreateTable table;

  IntegerRangeChecks(CreateTable table) {
    this.table = table;
  }

  /// Returns a check for each operation that PostgreSQL evaluates for every row.
  List<Expression> of(Node definition) {
    var checks = new ArrayList<Expression>();
    definition.walk(
        node -> {
          if (node instanceof Constraint.Generated generated) {
            checks.addAll(of(RangeGuard.removeFrom(generated).value()));
            return false;
          }
          if (node instanceof Binary operation
              && mayOverflow(operation)
              && bits(operation) < WIDE) {
            checks.add(check(operation));
          }
          return !isConditional(node);
        });
    return checks;
  }

  static boolean mayOverflow(Binary operation) {
    return switch (operation.operator()) {
      case PLUS, MINUS, TIMES -> true;
      default -> false;
    };
  }

  private static boolean isConditional(Node node) {
    return switch (node) {
      case Expression.Case _ -> true;
      case Binary both ->
          both.operator() == BinaryOperator.AND || both.operator() == BinaryOperator.OR;
      case Expression.Call call -> call.function().is("coalesce");
      case Command.CreateIndex index -> index.where() != null;
      default -> false;
    };
  }

  private Expression check(Binary operation) {
    int bits = bits(operation);
    long end = 1L << (bits - 1);
    return RowChecks.when(
        new Expression.Between(
            operation, true, Literal.integer(-end), Literal.integer(end - 1), Span.SYNTHETIC),
        RowChecks.fail("22003", (bits == Short.SIZE ? "smallint" : "integer") + " out of range"));
  }

  private int bits(Expression value) {
    return switch (value) {
      case Literal number when number.text().matches("\\d{1,10}") ->
          Long.parseLong(number.text()) <= Integer.MAX_VALUE ? Integer.SIZE : WIDE;
      case Binary operation
          when mayOverflow(operation)
              || operation.operator() == BinaryOperator.DIVIDE
              || operation.operator() == BinaryOperator.REMAINDER ->
          Math.max(bits(operation.left()), bits(operation.right()));
      case Column read ->
          table.columns().stream()
              .filter(column -> column.name().is(read.name()))
              .map(column -> ColumnTypes.of(ColumnTypes.declaration(column), null))
              .mapToInt(
                  type ->
                      type.is(Kind.INT2) ? Short.SIZE : type.is(Kind.INT4) ? Integer.SIZE : WIDE)
              .findFirst()
              .orElse(WIDE);
      default -> WIDE;
    };
  }
}
