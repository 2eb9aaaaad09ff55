package dev.verdigris.sql;

import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Like.Matcher;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Expression.UnaryOperator;
import java.util.List;
import java.util.Random;

/// Generates expressions from operators that SQLite accepts with any operands.
final class RandomOperators {
  private static final List<String> COLUMNS = List.of("id", "name", "age");

  private final Random random;

  RandomOperators(Random random) {
    this.random = random;
  }

  Expression expression(int depth) {
    if (depth == 0 || random.nextInt(8) == 0) {
      return random.nextInt(3) == 0
          ? Literal.integer(random.nextInt(3))
          : new Expression.Column(null, null, Name.of(any(COLUMNS)));
    }
    int below = depth - 1;
    return switch (random.nextInt(12)) {
      case 0, 1, 2 -> new Expression.Unary(any(List.of(UnaryOperator.values())), expression(below));
      case 3 ->
          new Expression.Like(
              expression(below),
              random.nextBoolean(),
              random.nextBoolean() ? Matcher.LIKE : Matcher.GLOB,
              expression(below),
              null,
              Span.SYNTHETIC);
      case 4 ->
          new Expression.Between(
              expression(below),
              random.nextBoolean(),
              expression(below),
              expression(below),
              Span.SYNTHETIC);
      case 5 ->
          new Expression.InList(
              expression(below),
              random.nextBoolean(),
              List.of(expression(below), expression(below)),
              Span.SYNTHETIC);
      case 6 -> new Expression.Collate(expression(below), Name.of("nocase"), Span.SYNTHETIC);
      default ->
          new Expression.Binary(
              expression(below), any(List.of(BinaryOperator.values())), expression(below));
    };
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  static void writeWithAllParentheses(Expression expression, StringBuilder out) {
    out.append('(');
    switch (expression) {
      case Expression.Unary unary -> {
        out.append(unary.operator().sql);
        writeWithAllParentheses(unary.operand(), out);
      }
      case Expression.Binary binary -> {
        writeWithAllParentheses(binary.left(), out);
        out.append(' ').append(binary.operator().sql).append(' ');
        writeWithAllParentheses(binary.right(), out);
      }
      case Expression.Like like -> {
        writeWithAllParentheses(like.left(), out);
        out.append(like.not() ? " NOT " : " ").append(like.matcher()).append(' ');
        writeWithAllParentheses(like.pattern(), out);
      }
      case Expression.Between between -> {
        writeWithAllParentheses(between.left(), out);
        out.append(between.not() ? " NOT BETWEEN " : " BETWEEN ");
        writeWithAllParentheses(between.low(), out);
        out.append(" AND ");
        writeWithAllParentheses(between.high(), out);
      }
      case Expression.InList in -> {
        writeWithAllParentheses(in.left(), out);
        out.append(in.not() ? " NOT IN (" : " IN (");
        writeWithAllParentheses(in.items().get(0), out);
        out.append(", ");
        writeWithAllParentheses(in.items().get(1), out);
        out.append(')');
      }
      case Expression.Collate collate -> {
        writeWithAllParentheses(collate.left(), out);
        out.append(" COLLATE ").append(collate.collation().sql());
      }
      default -> out.append(expression.sql());
    }
    out.append(')');
  }
}
