package dev.verdigris.sql.postgres;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import java.util.Locale;

/// Derives the names that PostgreSQL gives to result columns without an alias.
///
/// Sources: `FigureColname` in PostgreSQL's `parse_target.c`.
final class ResultNames {
  static final String NONE = "?column?";

  private ResultNames() {}

  /// @param isWeak whether the type name of an enclosing cast overrides this name
  private record Found(String name, boolean isWeak) {
    static final Found NOTHING = new Found(NONE, true);

    static Found strong(String name) {
      return new Found(name, false);
    }
  }

  static String of(ResultColumn.Single column) {
    return column.alias() != null ? column.alias().text() : of(column.expression()).name;
  }

  private static Found of(Expression expression) {
    return switch (expression) {
      case Expression.Column column ->
          column.table() == null && (column.name().is("true") || column.name().is("false"))
              ? new Found("bool", true)
              : Found.strong(column.name().text());
      case Expression.CurrentTime now ->
          Found.strong("current_" + now.part().name().toLowerCase(Locale.ROOT));
      case Expression.Call call -> of(call);
      case Expression.Cast cast -> ofCast(cast.operand(), cast.type());
      case Expression.Collate collate -> of(collate.left());
      case Expression.Case choice -> {
        Found otherwise = choice.otherwise() == null ? Found.NOTHING : of(choice.otherwise());
        yield otherwise.isWeak ? new Found("case", true) : otherwise;
      }
      case Expression.Exists _ -> Found.strong("exists");
      case Expression.Row _ -> Found.strong("row");
      case Expression.Subquery subquery -> ofFirst(subquery.select());
      case Literal _,
          Expression.Parameter _,
          Expression.Unary _,
          Expression.Binary _,
          Expression.Like _,
          Expression.Between _,
          Expression.InList _,
          Expression.InSelect _,
          Expression.InTable _,
          Expression.Raise _ ->
          Found.NOTHING;
    };
  }

  private static Found of(Expression.Call call) {
    String name = call.function().folded();
    return switch (name) {
      case "::" -> ofCast(call.arguments().getFirst(), text(call));
      case "[]" -> of(call.arguments().getFirst());
      case "." -> Found.strong(text(call));
      case "array[]", "array()" -> Found.strong("array");
      case "trim" -> Found.strong("btrim");
      default -> Operators.isOperator(name) ? Found.NOTHING : Found.strong(name);
    };
  }

  private static String text(Expression.Call call) {
    return ((Literal) call.arguments().getLast()).text().replace("'", "");
  }

  private static Found ofCast(Expression operand, String type) {
    Found found = of(operand);
    return found.isWeak ? new Found(Types.name(type.replace("[]", "")), true) : found;
  }

  private static Found ofFirst(Select select) {
    return select.core() instanceof Select.Plain plain
            && plain.columns().getFirst() instanceof ResultColumn.Single single
        ? Found.strong(of(single))
        : Found.NOTHING;
  }
}
