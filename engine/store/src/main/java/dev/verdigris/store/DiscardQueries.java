package dev.verdigris.store;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.From;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recognizes the queries that can reveal the discarded writes of only one table, and therefore
/// need only a grant to read that table.
///
/// SQLite evaluates the terms of `WHERE` and `HAVING` in any order, so a term that can fail would
/// reveal the entries of other tables. Only plain comparisons are accepted there.
public final class DiscardQueries {
  /// Any other name in `WHERE` could be the alias of an expression.
  private static final Set<String> COLUMNS =
      Set.of(
          "id",
          "cause",
          "table_name",
          "key",
          "column_name",
          "value",
          "actor",
          "version",
          "written_at",
          "winner_value",
          "winner_actor",
          "winner_version",
          "winner_written_at",
          "recorded_at",
          "pk");

  private static final Set<Expression.BinaryOperator> COMPARISONS =
      Set.of(
          Expression.BinaryOperator.EQUAL,
          Expression.BinaryOperator.NOT_EQUAL,
          Expression.BinaryOperator.IS,
          Expression.BinaryOperator.IS_NOT,
          Expression.BinaryOperator.LESS,
          Expression.BinaryOperator.LESS_OR_EQUAL,
          Expression.BinaryOperator.GREATER,
          Expression.BinaryOperator.GREATER_OR_EQUAL);

  private DiscardQueries() {}

  /// Returns the table whose grant a statement needs in order to read [SqlNames#DISCARDED]: the one
  /// in its condition `table_name = '…'`, or else [SqlNames#DISCARDED] itself.
  public static String tableOf(String sql) {
    var tables = new ArrayList<String>();
    try {
      return Sql.parse(sql) instanceof Select select
              && select.core() instanceof Select.Plain plain
              && select.arms().isEmpty()
              && plain.having() == null
              && readsOnlyDiscards(select, plain.from())
              && isHarmless(plain.where(), tables)
              && !tables.isEmpty()
          ? tables.getFirst()
          : SqlNames.DISCARDED;
    } catch (MalformedSqlException | StackOverflowError _) {
      return SqlNames.DISCARDED;
    }
  }

  private static boolean readsOnlyDiscards(Select select, @Nullable From from) {
    int[] sources = {0};
    select.walk(node -> {
      sources[0] +=
          node instanceof Select || node instanceof Source || node instanceof Expression.InTable
              ? 1
              : 0;
      return true;
    });
    return sources[0] == 2 // the statement and its table
        && from != null
        && from.first() instanceof Source.Table table
        && table.name().is(SqlNames.DISCARDED);
  }

  /// @param tables receives the names that `table_name` must equal
  private static boolean isHarmless(@Nullable Expression condition, List<String> tables) {
    if (condition instanceof Expression.InList(var tested, _, var items, _)) {
      return isColumn(tested) && items.stream().allMatch(DiscardQueries::isValue);
    }
    if (!(condition instanceof Expression.Binary(var left, var operator, var right, _))) {
      return false;
    }
    if (operator == Expression.BinaryOperator.AND) {
      return isHarmless(left, tables) && isHarmless(right, tables);
    }
    if (!isColumn(left) || !COMPARISONS.contains(operator)) {
      return false;
    }
    if (operator == Expression.BinaryOperator.EQUAL
        && left instanceof Expression.Column column
        && column.name().is("table_name")
        && right instanceof Expression.Literal(var kind, var text, _)
        && kind == Expression.Literal.Kind.TEXT) {
      tables.add(text.substring(1, text.length() - 1).replace("''", "'"));
    }
    return isValue(right);
  }

  private static boolean isColumn(Expression operand) {
    return operand instanceof Expression.Column column && COLUMNS.contains(column.name().folded());
  }

  private static boolean isValue(Expression operand) {
    return operand instanceof Expression.Literal || operand instanceof Expression.Parameter;
  }
}
