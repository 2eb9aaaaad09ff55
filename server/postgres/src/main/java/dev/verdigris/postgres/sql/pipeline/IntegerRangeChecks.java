package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.sql.ColumnDefinition;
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
import java.util.ArrayList;
import java.util.List;

/// Builds the checks that fail if integer arithmetic in a stored definition overflows. SQLite computes with 64 bits, and continues with a float if they do not suffice.
final class IntegerRangeChecks {

  /// The width of any value that is not known to be an integer.
  private static final int UNLIMITED = Integer.MAX_VALUE;

  private final CreateTable table;

  IntegerRangeChecks(CreateTable table) {
    this.table = table;
  }

  /// Returns a check for each operation that PostgreSQL evaluates for every row.
  List<Expression> of(Node definition) {
    var checks = new ArrayList<Expression>();
    definition.walk(node -> {
      if (node instanceof Constraint.Generated generated) {
        checks.addAll(of(RangeGuard.removeFrom(generated).value()));
        return false;
      }
      if (node instanceof Binary operation
          && mayOverflow(operation)
          && bits(operation) < UNLIMITED) {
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
    if (bits == Long.SIZE) {
      // Other clients can store a float in an integer column.
      var hasIntegers =
          new Binary(
              hasType(operation.left(), "integer"),
              BinaryOperator.AND,
              hasType(operation.right(), "integer"));
      return RowChecks.when(
          new Binary(hasType(operation, "real"), BinaryOperator.AND, hasIntegers),
          RowChecks.fail("22003", "bigint out of range"));
    }
    long end = 1L << (bits - 1);
    return RowChecks.when(
        new Expression.Between(
            operation, true, Literal.integer(-end), Literal.integer(end - 1), Span.SYNTHETIC),
        RowChecks.fail("22003", (bits == Short.SIZE ? "smallint" : "integer") + " out of range"));
  }

  private static Expression hasType(Expression value, String type) {
    return new Binary(Expression.call("typeof", value), BinaryOperator.EQUAL, Literal.text(type));
  }

  private int bits(Expression value) {
    return switch (value) {
      case Literal number when number.text().matches("\\d{1,10}") ->
          Long.parseLong(number.text()) <= Integer.MAX_VALUE ? Integer.SIZE : Long.SIZE;
      case Literal number when number.kind() == Literal.Kind.INTEGER -> Long.SIZE;
      case Expression.Unary signed when signed.operator() == Expression.UnaryOperator.MINUS ->
          bits(signed.operand());
      case Expression.Unary signed when signed.operator() == Expression.UnaryOperator.PLUS ->
          Math.max(Long.SIZE, bits(signed.operand()));
      case Expression.Cast cast when ColumnTypes.of(cast.type(), Schema.EMPTY).isInteger() ->
          Long.SIZE;
      case Binary operation
          when mayOverflow(operation)
              || operation.operator() == BinaryOperator.DIVIDE
              || operation.operator() == BinaryOperator.REMAINDER ->
          Math.max(bits(operation.left()), bits(operation.right()));
      case Column read -> {
        ColumnDefinition column = table.column(read.name());
        yield column == null
            ? UNLIMITED
            : bits(ColumnTypes.of(ColumnTypes.declaration(column), Schema.EMPTY));
      }
      default -> UNLIMITED;
    };
  }

  private static int bits(SqlType type) {
    return switch (type.kind()) {
      case INT2 -> Short.SIZE;
      case INT4 -> Integer.SIZE;
      case INT8 -> Long.SIZE;
      default -> UNLIMITED;
    };
  }
}
